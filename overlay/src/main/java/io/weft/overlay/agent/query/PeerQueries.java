package io.weft.overlay.agent.query;

import io.weft.gossip.Member;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.link.PeerLink;
import io.weft.overlay.agent.membership.GossipController;
import io.weft.overlay.agent.paths.PathController;
import io.weft.overlay.agent.paths.PathTransition;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.relay.RelayedLinks;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.agent.tunnels.OnDemandTunnels;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.agent.tunnels.WatchedPeers;
import io.weft.overlay.agent.underlay.MtuController;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Links, tunnels and their MTUs. */
public interface PeerQueries extends ClusterQueries {
  /** The factor by which a shortage of CPU time lengthens timeouts. */
  default int stretch() {
    return source().context.budget.stretch();
  }

  /** A peer's host record, or null. */
  default @Nullable HostRecord host(NodeId peer) {
    return source().cluster.directory().host(peer);
  }

  /** The record that a host has published about its NAT and links. */
  default Reachability reachability(NodeId host) {
    return source().cluster.routing().reachability(host);
  }

  /**
   * The round trip between two members: measured if this host is one of them, else estimated; empty
   * while it is not known.
   */
  default Optional<RoundTrip> roundTrip(NodeId a, NodeId b) {
    return source().gossip.roundTrip(a, b);
  }

  /** The state of the link to each peer, by id. */
  default List<PeerLink> links() {
    return source().cluster.links().core().links();
  }

  /** The peers that this host has tunnels to, by address. */
  default List<WatchedPeer> watchedPeers() {
    return WatchedPeers.of(
            source().context,
            source().cluster.directory(),
            source().get(PlanController.class).inForce())
        .stream()
        .filter(peer -> !tunnelIsIdle(peer.id()))
        .map(source().get(MtuController.class)::withProbeSize)
        .map(source().get(PathController.class)::withPath)
        .toList();
  }

  /** Whether the tunnel to a peer is closed until a frame needs it. */
  default boolean tunnelIsIdle(NodeId peer) {
    return source().get(TunnelController.class).isIdle(peer);
  }

  /** Datagrams and messages that were refused, by cause. */
  default SortedMap<String, Long> rejected() {
    TreeMap<String, Long> counts = new TreeMap<>(source().context.rejected());
    counts.putAll(source().get(GossipController.class).rejected());
    counts.put("MALFORMED_RECORD", source().cluster.directory().malformed());
    return counts;
  }

  default List<String> linkRelays(NodeId peer) {
    return source().get(RelayedLinks.class).via(peer);
  }

  default boolean gossipUsesLink(Member member) {
    return source().get(GossipController.class).usesLink(member);
  }

  default boolean isSparse() {
    return source().get(Topology.class).isSparse();
  }

  default Set<InetAddress> idleTunnelHandles() {
    return source().get(OnDemandTunnels.class).idleHandles();
  }

  default List<PathTransition> pathTransitions(NodeId peer) {
    return source().get(PathController.class).transitions(peer);
  }

  default int relayedTunnels() {
    return source().get(PathController.class).circuits();
  }

  default long appliedPlanVersion() {
    return source().get(PlanController.class).appliedVersion();
  }

  default int linkMtu() {
    return source().get(MtuController.class).linkMtu();
  }

  default int tunnelMtu() {
    return source().get(MtuController.class).tunnelMtu();
  }

  default int networkMtu(Network network) {
    return source().get(MtuController.class).networkMtu(network);
  }
}
