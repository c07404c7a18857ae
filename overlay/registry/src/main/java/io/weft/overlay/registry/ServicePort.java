package io.weft.overlay.registry;

import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A port of a load-balanced service.
 *
 * @param target the backends' port
 * @param published its ports on the hosts
 */
public record ServicePort(Protocol protocol, int port, int target, List<HostPort> published) {
  static final int MAX_PORT = 65_535;
  private static final int MAX_HOST_PORTS = 8;
  private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]]*)\\]|([0-9]+\\.[0-9.]+)):");
  private static final Pattern TEXT =
      Pattern.compile("(?:(tcp|udp)/(?!.*/))?([0-9]{1,9})(?::([0-9]{1,9}))?(?:/(tcp|udp))?");

  public ServicePort {
    ServiceSpec.checkRange("a port", port, 1, MAX_PORT);
    ServiceSpec.checkRange("a port", target, 1, MAX_PORT);
    published = List.copyOf(published);
    ServiceSpec.checkRange("the number of host ports", published.size(), 0, MAX_HOST_PORTS);
    for (HostPort host : published) {
      ServiceSpec.checkRange("a port", host.port(), 1, MAX_PORT);
      host.boundTo().ifPresent(ServicePort::checkAddress);
      if (published.stream().filter(host::overlaps).count() > 1) {
        throw new IllegalArgumentException(
            "port %s is published twice; keep one --publish".formatted(host));
      }
    }
  }

  /**
   * Reads ports as {@code PORT[:TARGET][/PROTOCOL]} and published ports as {@code
   * [ADDRESS:]HOSTPORT[:PORT][/PROTOCOL]}.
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
        List.of());
  }

  private static void publish(List<ServicePort> all, String argument) {
    Matcher bind = ADDRESS.matcher(argument);
    IpAddress address =
        bind.lookingAt()
            ? IpAddress.parse(Objects.requireNonNullElse(bind.group(1), bind.group(2)))
            : null;
    String text = address == null ? argument : argument.substring(bind.end());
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
              .formatted(argument));
    }
    HostPort host = new HostPort(address, mapping.port);
    for (ServicePort p : chosen) {
      List<HostPort> published = Stream.concat(p.published.stream(), Stream.of(host)).toList();
      all.set(all.indexOf(p), new ServicePort(p.protocol, p.port, p.target, published));
    }
  }

  private static void checkAddress(IpAddress address) {
    InetAddress ip = address.toInetAddress();
    if (ip.isMulticastAddress()
        || (address.isIpv6() && (ip.isLoopbackAddress() || ip.isLinkLocalAddress()))) {
      throw new IllegalArgumentException(
          "a port cannot be published on %s; use 127.0.0.1 or a host's routable address"
              .formatted(address));
    }
  }

  boolean sharesHostPort(ServicePort other) {
    return published.stream().anyMatch(host -> other.occupies(protocol, host));
  }

  public boolean occupies(Protocol kind, HostPort host) {
    for (HostPort own : published) {
      if (protocol == kind && host.overlaps(own)) {
        return true;
      }
    }
    return false;
  }

  /** Whether feature level 2 can express it: at most one host port, on every address. */
  public boolean isPlain() {
    return published.size() <= 1 && published.stream().allMatch(host -> host.address() == null);
  }

  /** The published ports in the syntax of {@code --publish}. */
  public List<String> publishedText() {
    return published.stream().map(host -> text(host.toString(), port)).toList();
  }

  @Override
  public String toString() {
    return text(Integer.toString(port), target);
  }

  private String text(String from, int to) {
    return from + ":" + to + (protocol == Protocol.UDP ? "/udp" : "/tcp");
  }
}
