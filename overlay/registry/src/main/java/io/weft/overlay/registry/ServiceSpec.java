package io.weft.overlay.registry;

import io.weft.vxlan.desired.Frontend.Algorithm;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a load-balanced service: its backend selector, ports and balancing. An invalid
 * one cannot be built.
 *
 * @param maxConnections each backend's open connections from one host; 0 for no limit
 */
public record ServiceSpec(
    LabelSelector selector,
    List<ServicePort> ports,
    Algorithm algorithm,
    HealthCheck health,
    boolean preserveClient,
    @Nullable TrafficSplit split,
    int maxConnections) {
  /** The endpoint label that gives a backend its weight. */
  public static final String WEIGHT_LABEL = "weft.weight";

  private static final int MAX_PORTS = 16;
  private static final int MAX_CONNECTIONS = 65_535;
  private static final int MAX_SELECTOR_LENGTH = 1_024;

  public ServiceSpec {
    ports = List.copyOf(ports);
    if (ports.isEmpty()) {
      throw new IllegalArgumentException(
          "a service with --select needs a port, such as --port 80:8080");
    }
    if (selector.labels().isEmpty() || selector.labels().containsKey("")) {
      throw new IllegalArgumentException("the selector needs a label, such as --select app=web");
    }
    if (preserveClient && ports.stream().allMatch(port -> port.published().isEmpty())) {
      throw new IllegalArgumentException(
          "--preserve-client applies to published ports; add --publish");
    }
    if (split != null && selector.labels().containsKey(split.label())) {
      throw new IllegalArgumentException(
          "the selector allows only one value of '%s'; remove it from the selector, or split by another label"
              .formatted(split.label()));
    }
    checkRange("max-connections", maxConnections, 0, MAX_CONNECTIONS);
    checkRange("the number of ports", ports.size(), 1, MAX_PORTS);
    checkRange("the selector's length", selector.toString().length(), 1, MAX_SELECTOR_LENGTH);
    for (int i = 0; i < ports.size(); i++) {
      ServicePort port = ports.get(i);
      for (ServicePort other : ports.subList(0, i)) {
        if (port.sharesHostPort(other)
            || (port.protocol() == other.protocol() && port.port() == other.port())) {
          throw new IllegalArgumentException(
              "%s and %s use the same port; give each its own".formatted(other, port));
        }
      }
    }
  }

  public ServiceSpec(
      LabelSelector selector, List<ServicePort> ports, Algorithm algorithm, HealthCheck health) {
    this(selector, ports, algorithm, health, false, null);
  }

  public ServiceSpec(
      LabelSelector selector,
      List<ServicePort> ports,
      Algorithm algorithm,
      HealthCheck health,
      boolean preserveClient,
      @Nullable TrafficSplit split) {
    this(selector, ports, algorithm, health, preserveClient, split, 0);
  }

  public ServiceSpec withSplit(@Nullable TrafficSplit wanted) {
    return new ServiceSpec(
        selector, ports, algorithm, health, preserveClient, wanted, maxConnections);
  }

  /** Reads an algorithm's label. */
  public static Algorithm algorithm(String label) {
    return Stream.of(Algorithm.values())
        .filter(a -> a.label().equals(label))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not an algorithm: use round-robin, source-hash or least-connections"
                    .formatted(label)));
  }

  /** The backends' ports of one protocol. */
  public static List<Integer> targets(List<ServicePort> ports, PortRange.Protocol protocol) {
    return ports.stream().filter(p -> p.protocol() == protocol).map(ServicePort::target).toList();
  }

  /** The check that tells when a backend has drained. */
  public HealthCheck drainCheck() {
    return HealthCheck.of(new Probe.Idle(targets(ports, PortRange.Protocol.TCP)));
  }

  public boolean publishes() {
    return ports.stream().anyMatch(port -> !port.published().isEmpty());
  }

  /** The numbers of the published ports. */
  public List<Integer> hostPorts() {
    return ports.stream().flatMap(port -> port.published().stream()).map(HostPort::port).toList();
  }

  /** Whether the service publishes this host port. */
  public boolean occupies(PortRange.Protocol protocol, HostPort host) {
    return ports.stream().anyMatch(port -> port.occupies(protocol, host));
  }

  public boolean sharesHostPort(ServiceSpec other) {
    return ports.stream().anyMatch(port -> other.ports.stream().anyMatch(port::sharesHostPort));
  }

  static void checkRange(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s must be from %d to %d, not %d".formatted(what, min, max, value));
    }
  }
}
