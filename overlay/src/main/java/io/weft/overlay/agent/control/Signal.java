package io.weft.overlay.agent.control;

import io.weft.gossip.Member;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.request.Refusal;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredState;
import java.util.function.Consumer;

/** A notification between controllers. A feature may define its own in its package. */
public interface Signal {
  /** The first link to a peer opened. */
  record LinkUp(NodeId peer) implements Signal {}

  /** The last link to a peer closed. */
  record LinkDown(NodeId peer, String cause) implements Signal {}

  /** A message from an authenticated peer, on a channel other than the registry's. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record PeerMessage(NodeId peer, Channel channel, byte[] bytes) implements Signal {}

  /** A link's first message arrived; the hello is empty if the peer's build sends none. */
  record Greeted(NodeId peer, Hello hello) implements Signal {}

  /**
   * Asks whether an address may be allocated. One of the callbacks runs, possibly in a later step.
   */
  record MayAllocate(Runnable proceed, Consumer<Refusal> refuse) implements Signal {}

  /** A quorum has updated a replica that may have been restored from a snapshot. */
  record ReplicaConfirmed() implements Signal {}

  /** Opens a link in a sparse mesh, or keeps it open a little longer. */
  record NeedLink(NodeId peer) implements Signal {}

  /** The mesh changed from full to sparse, or back. */
  record TopologyChanged() implements Signal {}

  /** An input for the gossip core. */
  record ToGossip(GossipInput input) implements Signal {}

  /** An event of the gossip core, about any member. */
  record FromGossip(GossipEvent event) implements Signal {}

  /** Another member's state, address or labels changed. */
  record PeerChanged(Member member) implements Signal {}

  /** A peer left, was revoked or was forgotten. */
  record PeerGone(NodeId peer) implements Signal {}

  /** Members or their records changed. Rate-limited by a {@link Coalescer}. */
  record MembersChanged() implements Signal {}

  /** The data plane has applied the latest plan. */
  record PlanInForce(DesiredState desired) implements Signal {}

  /** The replica applied an entry or a snapshot. */
  record RegistryUpdated(RegistryUpdate update) implements Signal {}

  /**
   * Like {@link RegistryUpdated}, but rate-limited, also in the first step, and not for policies.
   */
  record RegistryChanged() implements Signal {}
}
