package io.weft.gossip.core;

import io.weft.gossip.budget.Work;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Decoded;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes and dispatches incoming messages, and counts malformed ones. */
final class Receiver {
  private final GossipCodec codec;
  private final Members members;
  private final DeferredLeaves leaves;
  private final RestrictedClaims restricted;
  private final AccusationExpander accusations;
  private final Prober prober;
  private final Reconnector reconnector;
  private final AntiEntropy sync;
  private final SyncThrottle syncThrottle;
  private final UserTraffic users;
  private final EventSync events;
  private final CatchUp catchUp;
  private final Broadcasts broadcasts;
  private final SignatureVerifier verifier;
  private final FlapDamper damper;
  private final Schedule schedule;
  private final EnumMap<Decoded.Cause, Long> malformed = new EnumMap<>(Decoded.Cause.class);

  Receiver(
      GossipCodec codec,
      Members members,
      DeferredLeaves leaves,
      RestrictedClaims restricted,
      AccusationExpander accusations,
      Prober prober,
      Reconnector reconnector,
      AntiEntropy sync,
      SyncThrottle syncThrottle,
      UserTraffic users,
      EventSync events,
      CatchUp catchUp,
      Broadcasts broadcasts,
      SignatureVerifier verifier,
      FlapDamper damper,
      Schedule schedule) {
    this.codec = codec;
    this.members = members;
    this.leaves = leaves;
    this.restricted = restricted;
    this.accusations = accusations;
    this.prober = prober;
    this.reconnector = reconnector;
    this.sync = sync;
    this.syncThrottle = syncThrottle;
    this.users = users;
    this.events = events;
    this.catchUp = catchUp;
    this.broadcasts = broadcasts;
    this.verifier = verifier;
    this.damper = damper;
    this.schedule = schedule;
  }

  Map<Decoded.Cause, Long> malformed() {
    EnumMap<Decoded.Cause, Long> all = new EnumMap<>(malformed);
    all.put(Decoded.Cause.IMPLAUSIBLE, members.counterLimits().refused());
    all.put(Decoded.Cause.NO_ROOM, members.droppedWhenFull());
    all.put(Decoded.Cause.FORGED, verifier.forged());
    all.values().removeIf(count -> count == 0);
    return all;
  }

  /**
   * Processes a message.
   *
   * @param from the node that encrypted it, or the link's peer
   * @param leaving if true, merges the updates but does not respond
   */
  void receive(Step step, Route route, byte[] payload, NodeId from, boolean leaving) {
    // Look up first, so that the cache miss overlaps with decoding.
    MemberEntry known = members.get(from);
    switch (codec.decode(payload)) {
      case Decoded.Malformed m -> count(m.cause());
      case Decoded.Message m -> {
        MemberItem sender = m.envelope().sender();
        if (sender != null && !from.equals(sender.id())) {
          // The two must match, because replay protection is per encrypting node.
          count(Decoded.Cause.WRONG_SENDER);
        } else if (from.equals(members.self().id())) {
          return;
        } else if (known != null || (sender != null && !members.departed().isOver(sender))) {
          handle(step, route, from, known, m.envelope(), leaving);
        } else if (!leaving) {
          handleNonMember(step, route, from, m.envelope());
        }
      }
    }
  }

  /** From a non-member, accepts only items about this node, which it may have forgotten. */
  private void handleNonMember(Step step, Route route, NodeId from, Envelope envelope) {
    for (MemberItem item : envelope.members()) {
      if (item.id().equals(members.self().id())) {
        merge(step, route, item, Members.Source.GOSSIP, from);
      }
    }
    if (envelope.body() instanceof Body.Ping ping) {
      prober.onNonMemberPing(step, route, from, ping);
    }
  }

  private void merge(
      Step step, Route route, MemberItem received, Members.Source source, NodeId sender) {
    if (received.attestation() != null) {
      // A new or stale host cannot tell yet that its peers need this.
      members.local().ensureAttested(step);
    }
    MemberItem allowed = restricted.filter(step, route, received, sender);
    MemberItem item = allowed == null ? null : members.verify(step, route, allowed);
    if (item != null && !leaves.defer(step, route, item, sender)) {
      members.merge(step, item, source, sender);
    }
  }

  private void count(Decoded.Cause cause) {
    malformed.merge(cause, 1L, Long::sum);
  }

  private void handle(
      Step step,
      Route route,
      NodeId sender,
      @Nullable MemberEntry known,
      Envelope envelope,
      boolean leaving) {
    MemberItem item = envelope.sender();
    if (item != null) {
      merge(step, route, item, Members.Source.GOSSIP, sender);
    }
    MemberEntry entry = known == null ? members.get(sender) : known;
    if (entry != null) {
      entry.heardNanos = step.nowNanos();
    }
    Members.Source source =
        isAntiEntropy(envelope.body()) ? Members.Source.ANTI_ENTROPY : Members.Source.GOSSIP;
    for (MemberItem other : envelope.members()) {
      if (!other.id().equals(sender)) {
        merge(step, route, other, source, sender);
      }
    }
    if (entry != null && !leaving && !envelope.accusations().isEmpty()) {
      accusations.expand(
          step, entry, envelope.accusations(), claim -> merge(step, route, claim, source, sender));
    }
    List<NodeId> advanced = sync.applyDeltas(step, route, sender, envelope.deltas());
    if (!schedule.joined) {
      broadcasts.joined();
    }
    if (!envelope.users().isEmpty()) {
      users.receive(step, sender, envelope.users());
    }
    // A leaving node still hands over the events that it accepted.
    if (!leaving || envelope.body() instanceof Body.OfEvents) {
      dispatch(step, route, sender, entry, envelope, advanced);
    }
  }

  private void dispatch(
      Step step,
      Route route,
      NodeId sender,
      @Nullable MemberEntry entry,
      Envelope envelope,
      List<NodeId> advanced) {
    MemberItem item = envelope.sender();
    switch (envelope.body()) {
      case Body.Ping p -> prober.onPing(step, route, sender, entry, p, item != null);
      case Body.PingRequest r -> prober.onPingRequest(step, route, sender, r);
      case Body.Nack n -> prober.onNack(step, sender, n.sequence());
      case Body.Ack a -> {
        boolean awaited = prober.onAck(step, route, sender, entry, a);
        if (!awaited && reconnector.onAck(a.sequence())) {
          if (members.index().presentCount() == 0) {
            damper.onAck(); // without peers to probe, this is the only way to recover
          }
          if (entry != null && entry.present()) {
            syncThrottle.onReconnect(step, entry);
          }
        }
      }
      case Body.News n -> {}
      case Body.Summary s -> {
        if (entry != null
            && (route instanceof Route.Datagram || step.out().admits(sender, Work.SYNC))) {
          syncThrottle.onSummary(step, route, entry, s);
        }
      }
      case Body.Reply r -> users.onReply(step, sender, r);
      case Body.OfEvents e -> {
        if (entry != null) {
          events.receive(step, entry, e);
        }
      }
      case Body.Holdings h -> catchUp.onHoldings(step, sender, h);
      case Body.Digest d -> {
        catchUp.offer(step, sender);
        if (item != null) {
          sync.onDigest(step, route, item, envelope.members(), d);
        }
      }
      case Body.Delta d -> {
        catchUp.offer(step, sender);
        if (item != null) {
          sync.onDelta(step, route, item, d, advanced);
        }
      }
    }
  }

  /** Whether the message is anti-entropy state rather than fresh updates. */
  private static boolean isAntiEntropy(Body body) {
    return switch (body) {
      case Body.Digest d -> true;
      case Body.Delta d -> true;
      case Body.Ping p -> false;
      case Body.Ack a -> false;
      case Body.Nack n -> false;
      case Body.PingRequest r -> false;
      case Body.News n -> false;
      case Body.Summary s -> false;
      case Body.Reply r -> false;
      case Body.OfEvents e -> false;
      case Body.Holdings h -> false;
    };
  }
}
