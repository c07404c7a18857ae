package io.weft.overlay.agent.tunnels;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.control.TrafficInput;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.proto.TunnelUse;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.topology.Topology;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * In a sparse mesh, opens a tunnel when a frame waits for it, and closes it once both ends find it
 * idle. Closing needs the peer's consent, because a host whose agent is down still forwards but
 * could not reopen the tunnel (INV-NET-4).
 */
public final class OnDemandTunnels implements Controller {
  /** Opens the tunnel to a peer as a frame would, for a diagnostic that needs it. */
  public record Open(NodeId peer) implements HostInput {}

  /** A tunnel has become wanted. Frames may already be waiting for it. */
  public record Opening(NodeId peer) implements Signal {}

  private static final int SWEEPS_PER_TIMEOUT = 4;

  private final HostContext context;
  private final Directory directory;
  private final Links links;
  private final Topology topology;
  private final TunnelController tunnels;

  /** When each wanted tunnel becomes idle. */
  private final TreeMap<NodeId, Long> idleNanos = new TreeMap<>();

  /** The peers that this host has proposed to close the tunnel with. */
  private final Set<NodeId> closing = new TreeSet<>();

  private long sweepNanos = Long.MAX_VALUE;

  public OnDemandTunnels(ClusterContext cluster, TunnelController tunnels) {
    this.context = cluster.context();
    this.directory = cluster.directory();
    this.links = cluster.links();
    this.topology = cluster.topology();
    this.tunnels = tunnels;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Open.class, open -> use(open.peer()));
    bus.on(TrafficInput.Demand.class, demand -> carried(Set.of(demand.peer())));
    bus.on(TrafficInput.Active.class, active -> carried(active.peers()));
    bus.on(Signal.TopologyChanged.class, _ -> topologyChanged());
    bus.on(Signal.PeerGone.class, gone -> forget(gone.peer()));
    // The peer may have restarted behind a link that was replaced without going down.
    bus.on(Signal.Greeted.class, greeted -> announce(greeted.peer()));
    bus.on(Signal.LinkUp.class, up -> announce(up.peer()));
    // A peer that is still in a full mesh just starts the key exchange.
    bus.onChannel(Channel.TUNNEL, (peer, _) -> open(peer));
    bus.onMessage(BodyCase.TUNNEL_USE, (peer, message) -> receive(peer, message.getTunnelUse()));
  }

  /** The data plane's names for the tunnels that are closed until a frame needs them. */
  public Set<InetAddress> idleHandles() {
    Set<InetAddress> idle = new LinkedHashSet<>();
    directory.hosts().keySet().stream()
        .filter(tunnels::isIdle)
        .forEach(peer -> idle.add(directory.tunnelHandle(peer)));
    // A reinstalled host shares its address with its former self.
    idleNanos.keySet().forEach(peer -> idle.remove(directory.tunnelHandle(peer)));
    return idle;
  }

  private void topologyChanged() {
    idleNanos.keySet().forEach(peer -> tunnels.want(peer, false));
    idleNanos.clear();
    closing.clear();
    tunnels.statuses().forEach(keys -> use(keys.peer()));
    publish();
    links.up().forEach(tunnels::refresh);
  }

  private void carried(Collection<InetAddress> handles) {
    handles.stream()
        .flatMap(handle -> directory.withHandle(handle).stream())
        .sorted()
        .forEach(this::use);
  }

  private void open(NodeId peer) {
    if (!idleNanos.containsKey(peer)) {
      use(peer);
    }
  }

  private void use(NodeId peer) {
    if (topology.isSparse() && idleNanos.put(peer, context.inMillis(idleMillis())) == null) {
      sweepNanos = Math.min(sweepNanos, context.inMillis(idleMillis() / SWEEPS_PER_TIMEOUT));
      announce(peer);
      tunnels.want(peer, true);
      publish();
      context.bus.publish(new Opening(peer));
      tunnels.refresh(peer);
    }
  }

  private void announce(NodeId peer) {
    if (idleNanos.containsKey(peer)) {
      send(peer, TunnelUse.TUNNEL_OPEN);
    }
  }

  private void receive(NodeId peer, TunnelUse message) {
    switch (message) {
      case TUNNEL_OPEN -> open(peer);
      case TUNNEL_IDLE -> {
        if (topology.isSparse() && isIdle(peer)) {
          send(peer, TunnelUse.TUNNEL_CLOSED);
          close(peer);
        }
      }
      case TUNNEL_CLOSED -> {
        if (closing.contains(peer)) {
          close(peer);
        }
      }
      case UNRECOGNIZED -> {}
    }
  }

  private boolean isIdle(NodeId peer) {
    return idleNanos.getOrDefault(peer, Long.MIN_VALUE) <= context.now();
  }

  /**
   * Whether the peer is usable, so that its tunnel must stay wanted. Services and routes treat a
   * closed tunnel as working.
   */
  private boolean isAwaited(NodeId peer) {
    return directory.member(peer).filter(directory.grace()::isUsable).isPresent();
  }

  private void close(NodeId peer) {
    forget(peer);
    tunnels.close(peer);
  }

  private void forget(NodeId peer) {
    closing.remove(peer);
    if (idleNanos.remove(peer) != null) {
      tunnels.want(peer, false);
      publish();
    }
  }

  private void publish() {
    topology.keep("tunnels", idleNanos.keySet());
  }

  private void send(NodeId peer, TunnelUse use) {
    links.send(
        peer,
        Channel.REGISTRY,
        RegistryMessage.newBuilder().setTunnelUse(use).build().toByteArray());
  }

  private long idleMillis() {
    return context.options.topology().tunnelIdleMillis();
  }

  @Override
  public void runDue() {
    if (sweepNanos > context.now()) {
      return;
    }
    for (NodeId peer : idleNanos.keySet().stream().filter(this::isIdle).toList()) {
      if (links.isUp(peer)) {
        closing.add(peer);
        send(peer, TunnelUse.TUNNEL_IDLE);
      } else if (tunnels.keys(peer).isEmpty() && !isAwaited(peer)) {
        close(peer);
      }
    }
    sweepNanos =
        idleNanos.isEmpty() ? Long.MAX_VALUE : context.inMillis(idleMillis() / SWEEPS_PER_TIMEOUT);
  }

  @Override
  public long nextDeadlineNanos() {
    return sweepNanos;
  }
}
