package io.weft.hostnet.service;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Deletes the conntrack entries that a change of services has made stale. */
final class Connections {
  private static final int UDP = PortRange.Protocol.UDP.number();

  /** The clients that may use a published port; see {@link Frontend#sources}. */
  record Admission(boolean ipv6, int protocol, List<HostPort> ports, List<List<IpBlock>> sources) {
    private boolean denies(ConntrackEntry entry) {
      IpAddress client = IpAddress.of(entry.source().ip());
      IpPort called = entry.destination();
      return client.isIpv6() == ipv6
          && entry.protocol() == protocol
          && ports.stream()
              .anyMatch(p -> p.port() == called.port() && p.covers(IpAddress.of(called.ip())))
          && sources.stream()
              .anyMatch(blocks -> blocks.stream().noneMatch(b -> b.contains(client)));
    }
  }

  private final Kernel host;
  private List<ServiceNetwork> applied = List.of();
  private List<ApplyFailure> failures = List.of();
  private final Queue<CompletableFuture<Void>> purges = new ArrayDeque<>();
  private boolean retrying;
  private boolean udpChecked;

  // A purge may run after later plans, and must spare what those allow.
  private volatile Map<IpPort, Set<IpPort>> udpBackends = Map.of();
  private volatile Set<Admission> admitted = Set.of();

  Connections(Kernel host) {
    this.host = host;
  }

  /**
   * Schedules a check of the UDP flows, since those that began while the tables were damaged, or
   * while a program had the port, were not translated.
   */
  void recheckUdp() {
    udpChecked = false;
  }

  /** Starts the purges. A failed one is costly, so only a resync repeats it. */
  void update(List<ServiceNetwork> networks, ReconcileDepth depth) {
    if (depth == ReconcileDepth.RESYNC && !failures().isEmpty()) {
      retrying = true;
      applied = List.of();
      udpChecked = false;
    }
    clearDenied(networks);
    clearUdp(networks);
    clearUnanswered(networks);
    applied = networks;
  }

  boolean isPurging() {
    return !purges.isEmpty();
  }

  /** Why some stale entries remain. */
  List<ApplyFailure> failures() {
    while (!purges.isEmpty() && purges.element().isDone()) {
      CompletableFuture<Void> purge = purges.remove();
      if (purge.isCompletedExceptionally()) {
        String cause = purge.exceptionNow().getMessage();
        failures = List.of(new ApplyFailure(null, "cannot delete stale connections: " + cause));
        retrying = false;
      }
    }
    if (retrying && purges.isEmpty()) {
      failures = List.of();
    }
    return failures;
  }

  /**
   * Deletes stale UDP conntrack entries. A busy UDP flow never expires, so it would stay with a
   * former backend, or with none.
   */
  private void clearUdp(List<ServiceNetwork> networks) {
    Map<IpPort, Set<IpPort>> now = new HashMap<>();
    for (Frontend frontend :
        frontends(networks).filter(f -> f.protocol() == PortRange.Protocol.UDP).toList()) {
      Set<IpPort> backends = frontend.flowTargets().collect(Collectors.toSet());
      now.put(frontend.address(), backends);
      for (HostPort port : frontend.published()) {
        Stream.concat(
                port.boundTo().stream(), host.addresses().stream().map(own -> own.prefix().ip()))
            .filter(own -> own.isIpv6() == frontend.isIpv6() && port.covers(own))
            .forEach(own -> now.put(new IpPort(own.toInetAddress(), port.port()), backends));
      }
    }
    if (!now.equals(udpBackends) || (!udpChecked && !now.isEmpty())) {
      Set<IpPort> affected = new HashSet<>(now.keySet());
      affected.addAll(udpBackends.keySet());
      udpBackends = now;
      udpChecked = true;
      delete(
          new Conntrack.Filter(UDP, 0, 0, 0),
          entry ->
              affected.contains(entry.destination())
                  && !udpBackends
                      .getOrDefault(entry.destination(), Set.of())
                      .contains(entry.translatedDestination()));
    }
  }

  private void clearUnanswered(List<ServiceNetwork> networks) {
    Set<InetAddress> gone = new HashSet<>();
    frontends(applied).forEach(f -> f.flowTargets().forEach(slot -> gone.add(slot.ip())));
    frontends(networks).forEach(f -> f.flowTargets().forEach(slot -> gone.remove(slot.ip())));
    if (!gone.isEmpty()) {
      // The next SYN is then balanced again.
      int dnat = ConntrackEntry.DNAT;
      delete(
          new Conntrack.Filter(0, 0, dnat | ConntrackEntry.SEEN_REPLY, dnat),
          entry -> gone.contains(entry.translatedDestination().ip()));
    }
  }

  /**
   * Deletes the connections of clients that are now denied, since a NAT chain checks only a
   * connection's first packet.
   */
  private void clearDenied(List<ServiceNetwork> networks) {
    admitted = admissions(networks);
    if (!admissions(applied).containsAll(admitted)) {
      delete(
          new Conntrack.Filter(0, KernelIds.CONNMARK_PUBLISHED, 0, 0),
          entry -> admitted.stream().anyMatch(port -> port.denies(entry)));
    }
  }

  private static Set<Admission> admissions(List<ServiceNetwork> networks) {
    return frontends(networks)
        .filter(f -> !f.published().isEmpty() && !f.sources().isEmpty())
        .map(f -> new Admission(f.isIpv6(), f.protocol().number(), f.published(), f.sources()))
        .collect(Collectors.toSet());
  }

  static Stream<Frontend> frontends(List<ServiceNetwork> networks) {
    return networks.stream().flatMap(network -> network.frontends().stream());
  }

  private void delete(Conntrack.Filter filter, Predicate<ConntrackEntry> stale) {
    purges.add(host.conntrack().purge(filter, stale));
  }
}
