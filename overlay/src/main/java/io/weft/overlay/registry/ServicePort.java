package io.weft.overlay.registry;

import io.weft.vxlan.desired.PortRange.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A port of a load-balanced service.
 *
 * @param target the backends' port
 * @param published its port on every host, or 0
 */
public record ServicePort(Protocol protocol, int port, int target, int published) {
  static final int MAX_PORT = 65_535;
  private static final Pattern TEXT =
      Pattern.compile("(?:(tcp|udp)/(?!.*/))?([0-9]{1,9})(?::([0-9]{1,9}))?(?:/(tcp|udp))?");

  public ServicePort {
    ServiceSpec.checkRange("a port", port, 1, MAX_PORT);
    ServiceSpec.checkRange("a port", target, 1, MAX_PORT);
    ServiceSpec.checkRange("a port", published, 0, MAX_PORT);
  }

  /**
   * Reads ports as {@code PORT[:TARGET][/PROTOCOL]} and published ports as {@code
   * HOSTPORT[:PORT][/PROTOCOL]}.
   */
  public static List<ServicePort> parse(List<String> ports, List<String> publish) {
    List<ServicePort> all = new ArrayList<>(ports.stream().map(ServicePort::parse).toList());
    publish.forEach(text -> publish(all, text));
    return all;
  }

  private static ServicePort parse(String text) {
    Matcher parts = TEXT.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a port: use a form such as 80, 80:8080 or 53:5353/udp".formatted(text));
    }
    boolean udp = "udp".equals(parts.group(1)) || "udp".equals(parts.group(4));
    int port = Integer.parseInt(parts.group(2));
    return new ServicePort(
        udp ? Protocol.UDP : Protocol.TCP,
        port,
        parts.group(3) == null ? port : Integer.parseInt(parts.group(3)),
        0);
  }

  private static void publish(List<ServicePort> all, String text) {
    ServicePort mapping = parse(text);
    List<ServicePort> candidates =
        all.stream().filter(p -> !text.contains("/") || p.protocol == mapping.protocol).toList();
    boolean implied =
        !text.contains(":") && candidates.stream().map(ServicePort::port).distinct().count() == 1;
    List<ServicePort> chosen =
        candidates.stream().filter(p -> implied || p.port == mapping.target).toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          "--publish %s names no port of the service: use HOSTPORT:PORT, with a PORT given in --port"
              .formatted(text));
    }
    for (ServicePort p : chosen) {
      if (p.published != 0) {
        throw new IllegalArgumentException(
            "port %s is published twice; keep one --publish".formatted(p));
      }
      all.set(all.indexOf(p), new ServicePort(p.protocol, p.port, p.target, mapping.port));
    }
  }

  boolean sharesHostPort(ServicePort other) {
    return published != 0 && published == other.published && protocol == other.protocol;
  }

  /** As {@code --publish} takes it. */
  public String publishedText() {
    return text(published, port);
  }

  @Override
  public String toString() {
    return text(port, target);
  }

  private String text(int from, int to) {
    return from + ":" + to + (protocol == Protocol.UDP ? "/udp" : "/tcp");
  }
}
