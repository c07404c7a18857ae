package io.weft.overlay.records;

import io.weft.vxlan.desired.PortRange;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A port that Docker publishes to other machines. Endpoints list these in a label, which every
 * release passes on, so that any host can tell what a policy leaves open.
 *
 * @param target the container's port, which is the one that rules name
 */
public record PublishedPort(int hostPort, PortRange target) {
  private static final Pattern SYNTAX = Pattern.compile("(\\d{1,5}):(\\d{1,5})/(tcp|udp|sctp)");

  /** Parses Docker's {@code HOST:CONTAINER/PROTOCOL}; empty if the text is anything else. */
  public static Optional<PublishedPort> parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    try {
      return parts.matches()
          ? Optional.of(
              new PublishedPort(
                  Integer.parseInt(parts.group(1)),
                  PortRange.parse(parts.group(3) + "/" + parts.group(2))))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** The ports that an endpoint's labels list. */
  public static List<PublishedPort> of(Map<String, String> labels) {
    return WeftLabels.PUBLISHED.stream()
        .flatMap(key -> Stream.ofNullable(labels.get(key)))
        .flatMap(value -> Stream.of(value.split(",", -1)))
        .flatMap(text -> parse(text).stream())
        .toList();
  }

  public static boolean anyIn(Map<String, String> labels) {
    return labels.containsKey(WeftLabels.PUBLISHED_PORTS) || bypassWeft(labels);
  }

  /** Whether the ports lead to an interface of another driver, which Weft cannot filter. */
  public static boolean bypassWeft(Map<String, String> labels) {
    return labels.containsKey(WeftLabels.FOREIGN_PORTS);
  }

  /** Whether the labels list a published port that leads to this port of the container. */
  public static boolean leadsTo(Map<String, String> labels, PortRange target) {
    return of(labels).stream().anyMatch(port -> port.target.equals(target));
  }

  /** A label's value, with the lowest ports that fit. */
  public static String label(List<PublishedPort> ports) {
    StringJoiner value = new StringJoiner(",");
    ports.stream()
        .distinct()
        .sorted(Comparator.comparingInt(PublishedPort::hostPort).thenComparing(Object::toString))
        .map(Object::toString)
        .takeWhile(text -> value.length() + text.length() < RecordLimits.MAX_TEXT)
        .forEachOrdered(value::add);
    return value.toString();
  }

  @Override
  public String toString() {
    return hostPort
        + ":"
        + target.first()
        + "/"
        + target.protocol().name().toLowerCase(Locale.ROOT);
  }
}
