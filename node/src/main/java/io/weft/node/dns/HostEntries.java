package io.weft.node.dns;

import io.weft.node.dns.state.ResolvConf;
import io.weft.overlay.input.InputText;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Parses the {@code --add-host} values of Docker and podman. */
public final class HostEntries {
  private HostEntries() {}

  /**
   * Returns the addresses of each lower-case name.
   *
   * @param entries {@code NAME:ADDRESS} or {@code NAME=ADDRESS}, where NAME may be a list
   * @param hostGateway the addresses that {@code host-gateway} stands for
   */
  public static Map<String, List<InetAddress>> parse(
      Stream<String> entries, Supplier<List<InetAddress>> hostGateway) {
    Map<String, List<InetAddress>> hosts = new TreeMap<>();
    for (String entry : entries.toList()) {
      String[] parts = entry.split("[:=]", 2);
      String value = parts[parts.length - 1];
      List<InetAddress> addresses =
          value.equals("host-gateway") ? hostGateway.get() : ResolvConf.servers(Stream.of(value));
      for (String name : parts[0].strip().split("[;\\s]+", -1)) {
        if (addresses.isEmpty() || !name.matches("[\\w.-]{1,253}")) {
          LoggerFactory.getLogger(HostEntries.class)
              .warn("event=added-host-unusable entry=\"{}\"", InputText.excerpt(entry));
        } else {
          hosts
              .computeIfAbsent(
                  name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""), _ -> new ArrayList<>())
              .addAll(addresses);
        }
      }
    }
    return hosts;
  }
}
