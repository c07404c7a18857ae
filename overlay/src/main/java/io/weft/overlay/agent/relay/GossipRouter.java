package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.budget.Work;
import io.weft.gossip.core.GossipEffects;
import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.agent.routing.RelayRoute;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Seals each gossip datagram and chooses its path: UDP, the peer's link, or a source route. */
public final class GossipRouter {
  /** UDP counts as blocked after this many probe timeouts and intervals without a datagram. */
  private static final int SILENT_PROBES = 2;

  /** The datagram being handled, whose response takes the same path back. */
  private record Request(NodeId sender, PeerAddress from, Consumer<byte[]> respond) {}

  /** Opens and handles sealed datagrams. Responses must be sealed too. */
  public interface Receiver {
    void receive(
        PeerAddress from, @Nullable NodeId linkPeer, byte[] sealed, Consumer<byte[]> respond);
  }

  private final HostContext context;
  private final Links links;
  private final Routing routing;
  private final Directory directory;
  private final GossipAuthenticator authenticator;
  private final Forwarder forwarder;
  private final GossipFragments fragments;

  /** The latest source of datagrams from each peer behind another NAT. */
  private final TreeMap<NodeId, PeerAddress> mappings = new TreeMap<>();

  private @Nullable Request request;
  private Deadline udpSilence = Deadline.PASSED;
  private int udpTimeouts;

  public GossipRouter(
      ClusterContext cluster, GossipAuthenticator authenticator, Forwarder forwarder) {
    this.context = cluster.context();
    this.links = cluster.links();
    this.routing = cluster.routing();
    this.directory = cluster.directory();
    this.authenticator = authenticator;
    this.forwarder = forwarder;
    this.fragments = new GossipFragments(context);
  }

  /** Passes on the datagrams from every path. */
  public void subscribe(Bus bus, Receiver receiver) {
    bus.on(Signal.PeerGone.class, gone -> mappings.remove(gone.peer()));
    bus.on(
        HostInput.Datagram.class, d -> receiver.receive(d.from(), null, d.bytes(), udp(d.from())));
    bus.on(
        Forwarder.LinkDatagram.class,
        d ->
            receiver.receive(
                GossipEffects.RELAYED, d.peer(), d.sealed().toByteArray(), link(d.peer())));
    bus.on(
        Forwarder.Delivered.class,
        d -> {
          if (d.packet().getType() == PacketType.GOSSIP) {
            fragments
                .reassemble(d.packet())
                .ifPresent(whole ->
                    receiver.receive(
                        GossipEffects.RELAYED, null, whole.toByteArray(), routed(d.back())));
          }
        });
  }

  /** Hands an authentic datagram to the gossip core, unless it holds a relay packet. */
  public void dispatch(
      GossipInput.DatagramReceived datagram,
      Consumer<byte[]> respond,
      Consumer<GossipInput.DatagramReceived> core) {
    NodeId sender = datagram.sender();
    if (!datagram.from().equals(GossipEffects.RELAYED) && !sender.equals(context.self)) {
      udpTimeouts = 0;
      udpSilence = context.timeout(SILENT_PROBES * context.options.gossip().probeIntervalMillis());
      if (!routing.dialable(sender)) {
        mappings.put(sender, datagram.from());
      }
      ByteString payload = UnsafeByteOperations.unsafeWrap(datagram.payload());
      if (payload.startsWith(Forwarder.DATAGRAM_MAGIC)) {
        forwarder.receive(
            sender, payload.substring(Forwarder.DATAGRAM_MAGIC.size()), datagram.from().ip());
        return;
      }
    }
    request = new Request(sender, datagram.from(), respond);
    core.accept(datagram);
    request = null;
  }

  public void sendToSeed(PeerAddress seed, byte[] payload) {
    if (routing.seedAllowed(seed)) {
      authenticator.send(null, payload, udp(seed));
    }
  }

  public void send(NodeId peer, PeerAddress to, byte[] payload) {
    Request current = request;
    if (current != null && current.sender().equals(peer) && current.from().equals(to)) {
      authenticator.send(peer, payload, current.respond());
    } else if (to.equals(GossipEffects.RELAYED)) {
      directory.member(peer).ifPresent(member -> route(peer, member.address(), payload));
    } else {
      route(peer, to, payload);
    }
  }

  private void route(NodeId peer, PeerAddress to, byte[] payload) {
    if (usesLink(peer, to)) {
      authenticator.send(peer, payload, link(peer));
      return;
    }
    List<RelayRoute> routes = expectsUdp(peer) ? List.of() : routing.routes(peer);
    if (!routes.isEmpty()) {
      sendRouted(peer, routes.getFirst(), payload);
    }
    if (routes.isEmpty() || routing.dialable(peer)) {
      sendDirect(peer, to, payload);
    }
  }

  /** Whether datagrams to the peer take its link instead of UDP. */
  public boolean usesLink(NodeId peer, PeerAddress advertised) {
    return links.works(peer)
        && (links.directLink(peer) < 0
            || !routing.dialable(peer)
            || links.isTranslated(peer, advertised));
  }

  private boolean expectsUdp(NodeId peer) {
    if (!routing.isPresent(peer) && !routing.discovered().isEmpty()) {
      return false;
    }
    Reachability own = routing.reachability(context.self);
    return routing.hasDirectPath(peer)
        || (routing.dialable(peer)
            && !own.udpBlocked()
            && !own.unreachable().contains(peer.prefix())
            && !routing.reachability(peer).udpBlocked());
  }

  /** Tries every other path, so that a broken path or relay does not make the peer a suspect. */
  public void retryProbe(Member target, Supplier<byte[]> encoder) {

    NodeId peer = target.id();
    byte[] ping = encoder.get();
    if (usesLink(peer, target.address())) {
      sendDirect(peer, target.address(), ping);
    } else if (expectsUdp(peer)) {
      udpTimeouts = Math.min(udpTimeouts + 1, SILENT_PROBES);
    }
    // Without a direct path these are the only probes that can succeed.
    if (!expectsUdp(peer) || context.affords(Work.PROBE, 1)) {
      routing.routes(peer).forEach(route -> sendRouted(peer, route, ping));
    }
    links.suspect(peer);
  }

  boolean udpBlocked() {
    return udpTimeouts == SILENT_PROBES && context.passed(udpSilence);
  }

  private void sendDirect(NodeId peer, PeerAddress to, byte[] payload) {
    if (routing.directAllowed(peer)) {
      authenticator.send(
          peer, payload, udp(routing.dialable(peer) ? to : mappings.getOrDefault(peer, to)));
    }
  }

  private void sendRouted(NodeId peer, RelayRoute route, byte[] payload) {
    authenticator.send(peer, payload, routed(SourceRoute.of(context.self, route, peer)));
  }

  private Consumer<byte[]> udp(PeerAddress to) {
    return bytes -> context.out().sendDatagram(to, bytes);
  }

  private Consumer<byte[]> link(NodeId peer) {
    return bytes -> forwarder.sendOnLink(peer, PacketType.GOSSIP, bytes);
  }

  private Consumer<byte[]> routed(SourceRoute route) {
    return bytes ->
        fragments.split(route, bytes, authenticator.maxPayloadBytes()).forEach(forwarder::send);
  }
}
