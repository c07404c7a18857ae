package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.HostState;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.model.Disruptions;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import io.weft.simulator.scenario.FaultKind;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds pairs of endpoints to send frames between, and tracks whether they still exist. */
public final class FrameWays {
  /** An endpoint pair, with the hosts' addresses at the time of selection. */
  public record Way(
      FleetHost from,
      InetAddress fromAddress,
      HostKernel.Port sender,
      FleetHost to,
      InetAddress toAddress,
      HostKernel.Port receiver) {
    boolean touches(String shortId) {
      return from.identity().shortForm().equals(shortId)
          || to.identity().shortForm().equals(shortId);
    }
  }

  /**
   * The earliest time after a restart at which an agent drops inherited tunnels to unknown hosts.
   */
  private static final long GRACE_NANOS = 40_000_000_000L;

  private static final long SETTLED_NANOS = 55_000_000_000L;

  private final Fleet fleet;
  private final RaftTruth truth;
  private final LossExemptions exemptions;

  /** Endpoints being detached; peers may learn of it before the interfaces are removed. */
  private final Set<String> leaving = new TreeSet<>();

  /** All endpoints with a detach request, since one that was refused may still take effect. */
  private final Set<String> everDetached = new TreeSet<>();

  /** The last restart time of each host that has stopped. */
  private final Map<Integer, Long> restartedNanos = new TreeMap<>();

  FrameWays(Fleet fleet, RaftTruth truth) {
    this.fleet = fleet;
    this.truth = truth;
    this.exemptions = new LossExemptions(fleet);
  }

  void stopped(FleetHost host) {
    restartedNanos.put(host.number, Long.MAX_VALUE);
  }

  void started(FleetHost host) {
    restartedNanos.computeIfPresent(host.number, (_, _) -> fleet.world().nowNanos());
  }

  /** The last restart time, or {@link Long#MIN_VALUE} if the host never stopped. */
  long restartedNanos(FleetHost host) {
    return restartedNanos.getOrDefault(host.number, Long.MIN_VALUE);
  }

  /** Records a detach request, or its refusal. */
  void detached(String endpointId, boolean goes) {
    if (goes) {
      leaving.add(endpointId);
      everDetached.add(endpointId);
    } else {
      leaving.remove(endpointId);
    }
  }

  LossExemptions exemptions() {
    return exemptions;
  }

  /** Whether a fault may have kept the peer's identity or address from a restarted host's disk. */
  boolean mayNotKnow(FleetHost host, FleetHost peer) {
    long restarted = restartedNanos(host);
    Disruptions faults = fleet.disruptions();
    return restarted >= 0
        && fleet.world().nowNanos() - restarted > GRACE_NANOS
        && fleet.world().nowNanos() - restarted < SETTLED_NANOS
        && (faults.everLost(peer.number)
            || faults.since(
                0,
                fault ->
                    (fault.is(FaultKind.JOIN) && fault.names(peer.number))
                        || (fault.is(FaultKind.FULL_DISK) && fault.names(host.number))));
  }

  /**
   * Whether a full disk may have kept the peer's leases or role from a restarted host's replica.
   * INV-SEC-7 then requires the host to drop its frames.
   */
  boolean mayLackScope(FleetHost host, FleetHost peer) {
    long restarted = restartedNanos(host);
    long now = fleet.world().nowNanos();
    Disruptions faults = fleet.disruptions();
    return restarted >= Math.max(0, now - SETTLED_NANOS)
        && restarted <= now
        && mayBeScoped(peer)
        && faults.since(
            restarted - faults.recoveryNanos(),
            fault ->
                fault.is(FaultKind.FULL_DISK)
                    && fault.names(host.number)
                    && fault.fromNanos() <= restarted);
  }

  /**
   * Whether a scope may restrict the peer's frames. In a cluster with workers, an admin that is
   * missing from a replica has an empty scope there.
   */
  boolean mayBeScoped(FleetHost peer) {
    return !peer.spec.isAdmin()
        || (fleet.hosts().stream().anyMatch(host -> !host.spec.isAdmin())
            && fleet
                .disruptions()
                .since(
                    0,
                    fault -> fault.is(FaultKind.JOIN, FaultKind.WIPE) && fault.names(peer.number)));
  }

  /** As {@link #between}, if both endpoints exist and their tunnel is in use. */
  Optional<Way> inUse(FleetHost from, FleetHost to) {
    return from.tunnelIsIdle(to) || to.tunnelIsIdle(from)
        ? Optional.empty()
        : between(from, to).filter(this::hasEnds);
  }

  /** The first pair of endpoints that share a network. */
  public Optional<Way> between(FleetHost from, FleetHost to) {
    for (HostKernel.Port sender : from.kernel().ports().values()) {
      for (HostKernel.Port receiver : to.kernel().ports().values()) {
        if (sender.order().vni() == receiver.order().vni()) {
          return Optional.of(
              new Way(from, from.address().ip(), sender, to, to.address().ip(), receiver));
        }
      }
    }
    return Optional.empty();
  }

  /** Whether an endpoint is gone, which is a violation unless a user or a fault caused it. */
  public boolean hasEnded(Way way, String invariant) {
    return hasEnded(way.from(), way.fromAddress(), way.sender(), invariant)
        || hasEnded(way.to(), way.toAddress(), way.receiver(), invariant);
  }

  private boolean hasEnded(
      FleetHost host, InetAddress address, HostKernel.Port port, String invariant) {
    if (isThere(host, address, port)) {
      return false;
    }
    if (everDetached.contains(port.endpointId())
        || truth.view().networks().stream()
            .noneMatch(network -> network.vni() == port.order().vni())) {
      return true;
    }
    if (exemptions.mayLoseEndpoints(host)) {
      fleet.findings().exempt(Exemption.ENDPOINT_LOST, invariant);
    } else {
      fleet
          .findings()
          .violated(
              invariant,
              host,
              "lost endpoint " + port.endpointId() + " or its lease, although nobody detached it");
    }
    return true;
  }

  boolean hasEnds(Way way) {
    return isThere(way.from(), way.fromAddress(), way.sender())
        && isThere(way.to(), way.toAddress(), way.receiver());
  }

  private boolean isThere(FleetHost host, InetAddress address, HostKernel.Port port) {
    return host.address().ip().equals(address) && isThere(host, port);
  }

  /** Whether an endpoint must still receive frames, at any host address. */
  public boolean isThere(FleetHost host, HostKernel.Port port) {
    String id = port.endpointId();
    return !leaving.contains(id)
        && host.disk().local.endpoints().stream()
            .anyMatch(e -> e.record().id().equals(id) && isLeased(host, e.record()))
        && isMember(host)
        && !host.machineOff()
        && !host.hasLeft()
        && port.equals(host.kernel().ports().get(id));
  }

  /**
   * Whether the host holds the leases for an endpoint's addresses. A removed host's blocks may have
   * been reassigned before it returned.
   */
  private boolean isLeased(FleetHost host, EndpointRecord endpoint) {
    return endpoint.ips().stream()
        .allMatch(ip ->
            truth
                .view()
                .leaseAt(endpoint.networkId(), IpAddress.of(ip))
                .filter(lease -> lease.holder().equals(host.identity()))
                .isPresent());
  }

  boolean isMember(FleetHost host) {
    return truth
        .view()
        .host(host.identity())
        .filter(known -> known.state() == HostState.ACTIVE)
        .isPresent();
  }
}
