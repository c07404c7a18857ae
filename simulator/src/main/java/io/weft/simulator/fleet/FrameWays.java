package io.weft.simulator.fleet;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.HostState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.ip.IpAddress;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds ways for frames that are open, and tells whether one still must be, and still is. */
final class FrameWays {
  /** From one endpoint to another, each with its host's address when the way was found. */
  record Way(
      FleetHost from,
      InetAddress fromAddress,
      HostKernel.Port sender,
      FleetHost to,
      InetAddress toAddress,
      HostKernel.Port receiver) {
    /** Where the sender's forwarding entry points. */
    InetAddress vtep() {
      return from
          .kernel()
          .forwarding()
          .vteps(DeviceNames.vxlan(sender.order().vni()), HostKernel.mac(receiver))
          .stream()
          .findFirst()
          .orElse(toAddress);
    }

    boolean touches(FleetHost host) {
      return from == host || to == host;
    }

    boolean touches(String shortId) {
      return from.identity().shortForm().equals(shortId)
          || to.identity().shortForm().equals(shortId);
    }
  }

  /** Why a frame does not come to where it should. */
  record Broken(String invariant, String where) {}

  private final Fleet fleet;
  private final RaftTruth truth;
  private final PacketWalk walk;

  /** Endpoints that users take away: others hear of it before their interfaces are gone. */
  private final Set<String> leaving = new TreeSet<>();

  /** Hosts whose process has ended, and when each last started again. */
  private final Map<Integer, Long> restartedNanos = new TreeMap<>();

  FrameWays(Fleet fleet, RaftTruth truth) {
    this.fleet = fleet;
    this.truth = truth;
    this.walk = new PacketWalk(fleet);
  }

  /** Its process has ended. */
  void stopped(FleetHost host) {
    restartedNanos.put(host.number, Long.MAX_VALUE);
  }

  /** Its next process begins. */
  void started(FleetHost host) {
    restartedNanos.computeIfPresent(host.number, (_, _) -> fleet.world().nowNanos());
  }

  /** When the host last started again; {@link Long#MIN_VALUE} if its first process goes on. */
  long restartedNanos(FleetHost host) {
    return restartedNanos.getOrDefault(host.number, Long.MIN_VALUE);
  }

  /** A user has an endpoint taken away, or it stays after all. */
  void detached(String endpointId, boolean goes) {
    if (goes) {
      leaving.add(endpointId);
    } else {
      leaving.remove(endpointId);
    }
  }

  /** The way between the first two endpoints of one network, if it is open. */
  Optional<Way> open(FleetHost from, FleetHost to) {
    if (from.tunnelIsIdle(to) || to.tunnelIsIdle(from)) {
      return Optional.empty();
    }
    // By a forwarding entry, not by chance: to whom all is sent may know nothing of it.
    return between(from, to)
        .filter(
            way ->
                stands(way)
                    && end(way) instanceof PacketWalk.Delivered there
                    && !there.flooded()
                    && there.endpointId().equals(way.receiver().endpointId()));
  }

  /** The way between the first two endpoints of one network. */
  Optional<Way> between(FleetHost from, FleetHost to) {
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

  /**
   * Sends a frame along a way.
   *
   * @param invariant what it is against when the frame gets lost
   * @return null when it arrives
   */
  @Nullable Broken broken(Way way, String invariant) {
    return switch (end(way)) {
      case PacketWalk.Lost lost -> new Broken(invariant, lost.where());
      case PacketWalk.InClear clear -> new Broken("INV-SEC-1", clear.where());
      case PacketWalk.Delivered there ->
          there.endpointId().equals(way.receiver().endpointId())
              ? null
              : new Broken(invariant, "it is delivered to endpoint " + there.endpointId());
    };
  }

  private PacketWalk.End end(Way way) {
    return walk.walk(way.from(), way.sender(), way.receiver());
  }

  /** Whether both ends are there, and there is a path for what is sent. */
  boolean stands(Way way) {
    int from = way.from().number;
    int to = way.to().number;
    if (!hasEnds(way) || fleet.fabric().tunnelFaults().affects(from, to)) {
      return false;
    }
    return way.from().kernel().paths().path(way.vtep()) instanceof TunnelPath.Home
        ? fleet.fabric().udpPasses(from, to)
        : !(end(way) instanceof PacketWalk.Lost lost && lost.onDetour());
  }

  boolean hasEnds(Way way) {
    return isThere(way.from(), way.fromAddress(), way.sender())
        && isThere(way.to(), way.toAddress(), way.receiver());
  }

  private boolean isThere(FleetHost host, InetAddress address, HostKernel.Port port) {
    return host.address().ip().equals(address) && isThere(host, port);
  }

  /** Whether an endpoint is still owed its frames, wherever its host is now. */
  boolean isThere(FleetHost host, HostKernel.Port port) {
    String id = port.endpointId();
    return !leaving.contains(id)
        && host.disk().local.endpoints().stream()
            .anyMatch(e -> e.record().id().equals(id) && isLeased(host, e.record()))
        && isMember(host)
        && !host.machineOff()
        && !host.hasLeft()
        && port.equals(host.kernel().ports().get(id));
  }

  /** What an operator took from a host that came back may be another's. */
  private boolean isLeased(FleetHost host, EndpointRecord endpoint) {
    return endpoint.ips().stream()
        .allMatch(
            ip ->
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
