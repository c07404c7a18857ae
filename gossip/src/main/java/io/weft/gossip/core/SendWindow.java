package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Flow control for local events: tracks what each peer has acknowledged, and whom to remind. */
final class SendWindow {
  static final int MAX_UNACKNOWLEDGED = 1_024;

  /** Events sent within this time share one offer. */
  static final long ROUND_MILLIS = 50;

  private static final int OFFERS_PER_ROUND = 16;

  /** A peer that makes no progress holds the sender back for this long. */
  private static final long STALL_MILLIS = 30_000;

  /** Unanswered offers back off to 2^this rounds. */
  private static final int MAX_DOUBLINGS = 6;

  private static final class Peer {
    final long generation;
    boolean responded;
    long acknowledged;
    long progressNanos = Long.MIN_VALUE;
    long offerNanos = Long.MIN_VALUE;
    int doublings;

    Peer(long generation) {
      this.generation = generation;
    }
  }

  final EventReplica stream;
  private final Members members;
  private final TreeMap<NodeId, Peer> peers = new TreeMap<>();

  SendWindow(Members members, EventReplica stream) {
    this.members = members;
    this.stream = stream;
  }

  void acknowledge(Step step, MemberEntry member, long position) {
    Peer peer = peer(member);
    peer.responded = true;
    if (position > peer.acknowledged) {
      peer.acknowledged = Math.min(position, stream.head().position());
      peer.progressNanos = step.nowNanos();
      peer.offerNanos = step.nowNanos();
      peer.doublings = 0;
    }
  }

  /** False while some peer may depend on gossip alone, as those before 0.5.0 do. */
  boolean allResponded() {
    return members.index().present().stream().allMatch(member -> peer(member).responded);
  }

  /**
   * Whether every present peer has acknowledged the retained events. A peer that has never
   * responded may be older than 0.5.0, so it counts only while the last event is recent.
   */
  boolean delivered(long nowNanos) {
    long stalledNanos = nowNanos - STALL_MILLIS * Step.NANOS_PER_MILLI;
    boolean recent = stream.firedAfter(stream.head().position(), stalledNanos);
    return stream.size() == 0
        || members.index().present().stream()
            .map(this::peer)
            .noneMatch(peer -> lag(peer) > 0 && (peer.responded || recent));
  }

  /** Returns a peer that must catch up before another event is accepted. */
  @Nullable MemberEntry blocker(Step step) {
    long stalledNanos = step.in(-STALL_MILLIS);
    for (MemberEntry member : members.index().present()) {
      Peer peer = peer(member);
      if (peer.responded && lag(peer) >= MAX_UNACKNOWLEDGED) {
        // A restricted peer must not stop the sender by acknowledging one event at a time.
        boolean catchingUp =
            peer.progressNanos > stalledNanos && !step.out().isRestricted(member.id());
        if (catchingUp || stream.firedAfter(peer.acknowledged + 1, stalledNanos)) {
          return member;
        }
      }
    }
    return null;
  }

  /** Returns the peers to offer the head to in this round, longest waiting first. */
  List<MemberEntry> takeDue(Step step) {
    List<MemberEntry> due = new ArrayList<>();
    for (MemberEntry member : lagging()) {
      Peer peer = peer(member);
      if (peer.offerNanos > step.nowNanos() || due.size() == OFFERS_PER_ROUND) {
        break;
      }
      peer.offerNanos = step.in(ROUND_MILLIS << peer.doublings);
      peer.doublings = Math.min(MAX_DOUBLINGS, peer.doublings + 1);
      due.add(member);
    }
    return due;
  }

  long nextOfferNanos() {
    List<MemberEntry> lagging = lagging();
    return lagging.isEmpty() ? Long.MAX_VALUE : peer(lagging.getFirst()).offerNanos;
  }

  void forgetDeparted() {
    peers.keySet().removeIf(id -> members.get(id) == null);
  }

  private List<MemberEntry> lagging() {
    return members.index().present().stream()
        .filter(member -> lag(peer(member)) > 0)
        .sorted(Comparator.comparingLong(member -> peer(member).offerNanos))
        .toList();
  }

  private long lag(Peer peer) {
    return stream.head().position() - peer.acknowledged;
  }

  private Peer peer(MemberEntry member) {
    long generation = member.item.generation();
    return peers.compute(
        member.id(),
        (id, old) -> old != null && old.generation == generation ? old : new Peer(generation));
  }
}
