package io.weft.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.input.Durations;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One NAT of a lab.
 *
 * @param hosts the hosts on its LAN
 * @param randomPorts gives each flow a random source port, which defeats hole punching
 * @param doubled a second NAT stands in front of it, as a carrier's does
 * @param udp false drops all UDP to and from the LAN
 * @param timeoutSeconds how long an idle UDP mapping lasts
 */
public record NatOptions(
    List<Integer> hosts, boolean randomPorts, boolean doubled, boolean udp, int timeoutSeconds) {
  private static final int DEFAULT_TIMEOUT_SECONDS = 30;
  private static final long MAX_TIMEOUT_MILLIS = 3_600_000;
  private static final String TIMEOUT = "timeout=";

  /** Parses text such as {@code 2,3:random,timeout=10s}. */
  static NatOptions parse(String text, int hostCount) {
    String[] parts = text.split(":", 2);
    boolean random = false;
    boolean doubled = false;
    boolean udp = true;
    int timeout = DEFAULT_TIMEOUT_SECONDS;
    for (String option : parts.length == 1 ? new String[0] : parts[1].split(",", -1)) {
      switch (option.strip()) {
        case "preserved" -> random = false;
        case "random" -> random = true;
        case "double" -> doubled = true;
        case "no-udp" -> udp = false;
        case String s when s.startsWith(TIMEOUT) ->
            timeout = seconds(s.substring(TIMEOUT.length()));
        default ->
            throw new ApiException(
                ErrorKind.USAGE,
                "unknown NAT option '"
                    + option
                    + "': use preserved, random, double, no-udp or timeout=TIME");
      }
    }
    return new NatOptions(
        List.copyOf(Partition.group(parts[0], hostCount)), random, doubled, udp, timeout);
  }

  private static int seconds(String text) {
    return Durations.millis(text)
        .filter(millis -> millis >= 1000 && millis <= MAX_TIMEOUT_MILLIS)
        .map(millis -> (int) (millis / 1000))
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.USAGE, "a NAT's timeout must be 1s to 1h, not '" + text + "'"));
  }

  /** The argument of {@code --nat} that gives these options. */
  @Override
  public String toString() {
    return hosts.stream().map(String::valueOf).collect(Collectors.joining(","))
        + (randomPorts ? ":random," : ":preserved,")
        + (doubled ? "double," : "")
        + (udp ? "" : "no-udp,")
        + TIMEOUT
        + timeoutSeconds
        + "s";
  }
}
