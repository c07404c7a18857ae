package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy for user events and queries: peers list their recent items and fetch those they
 * missed. It is best effort; {@link EventSync} guarantees events.
 */
final class CatchUp {
  /** Limit per response; the rest waits for the next exchange. */
  private static final int MAX_MESSAGES = 8;

  private final GossipConfig config;
  private final Members members;
  private final Outbox outbox;
  private final Broadcasts broadcasts;
  private final EventHints hints;
  private final RandomGenerator random;

  /** Peers that received an offer since the last periodic exchange. */
  private final TreeSet<NodeId> offered = new TreeSet<>();

  /** When each peer's last request was served. */
  private final TreeMap<NodeId, Long> servedNanos = new TreeMap<>();

  CatchUp(
      GossipConfig config,
      Members members,
      Outbox outbox,
      Broadcasts broadcasts,
      EventHints hints,
      RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.outbox = outbox;
    this.broadcasts = broadcasts;
    this.hints = hints;
    this.random = random;
  }

  void periodic(Step step, MemberEntry peer) {
    offered.clear();
    servedNanos.values().removeIf(last -> !recent(step, last));
    if (broadcasts.retainedCount() > 0) {
      offer(step, peer.id());
    }
  }

  /**
   * Sends the list of recent items and the Lamport time, at most once per peer and sync interval.
   */
  void offer(Step step, NodeId to) {
    MemberEntry peer = members.get(to);
    if (peer == null || broadcasts.clock() == 0 || !offered.add(to)) {
      return;
    }
    sendHoldings(step, peer, Shuffle.rotated(broadcasts.holdings(), random), false);
  }

  private void sendHoldings(
      Step step, MemberEntry peer, List<Body.Holdings.Held> all, boolean wanted) {
    Body frame = new Body.Holdings(List.of(), wanted, broadcasts.clock());
    MessageBuilder draft = outbox.draft(peer.id(), frame);
    List<Body.Holdings.Held> fitting = draft.fitting(all);
    Body body = new Body.Holdings(fitting, wanted, broadcasts.clock());
    outbox.sendDraft(step, peer.id(), peer.item.address(), draft, body);
  }

  void onHoldings(Step step, NodeId sender, Body.Holdings holdings) {
    MemberEntry peer = members.get(sender);
    if (peer == null) {
      return;
    }
    broadcasts.witness(holdings.ltime());
    if (!holdings.wanted()) {
      List<Body.Holdings.Held> missing = acceptable(broadcasts.missing(holdings.held()));
      if (step.out().isRestricted(sender)) {
        missing.forEach(held -> hints.add(sender, held));
      } else if (!missing.isEmpty()) {
        sendHoldings(step, peer, missing, true);
      }
      if (broadcasts.retainedCount() > 0) {
        offer(step, sender); // so that one exchange repairs both sides
      }
      return;
    }
    Long last = servedNanos.get(sender);
    if (last == null || !recent(step, last)) {
      servedNanos.put(sender, step.nowNanos());
      sendWanted(step, peer, broadcasts.find(holdings.held()));
    }
  }

  /** Requests the {@link EventHints} from their owners. */
  void requestHinted(Step step) {
    hints
        .take(step)
        .forEach((prefix, items) -> {
          MemberEntry owner = memberWith(prefix);
          List<Body.Holdings.Held> missing = broadcasts.missing(items);
          if (owner != null && owner.present() && !missing.isEmpty()) {
            sendHoldings(step, owner, missing, true);
          }
        });
  }

  /** Limits responses to one per gossip interval, since the requester may be spoofed. */
  private boolean recent(Step step, long lastNanos) {
    return step.nowNanos() - lastNanos < config.gossipIntervalMillis() * Step.NANOS_PER_MILLI;
  }

  private void sendWanted(Step step, MemberEntry peer, List<UserItem> items) {
    int next = 0;
    for (int sent = 0; sent < MAX_MESSAGES && next < items.size(); sent++) {
      Body updates = new Body.News();
      MessageBuilder draft = outbox.draft(peer.id(), updates);
      while (next < items.size() && (draft.add(items.get(next)) || draft.isEmpty())) {
        next++; // skips an item too large for an empty message
      }
      if (!draft.isEmpty()) {
        outbox.sendDraft(step, peer.id(), peer.item.address(), draft, updates);
      }
    }
  }

  /** Filters out local items and those that {@link UserTraffic#receive} would reject. */
  private List<Body.Holdings.Held> acceptable(List<Body.Holdings.Held> missing) {
    long self = idPrefix(members.self().id());
    return missing.stream()
        .filter(h -> {
          MemberEntry owner = memberWith(h.owner());
          // An unknown owner may be known by the time the response arrives.
          return h.owner() != self
              && (owner == null
                  || broadcasts.acceptsGeneration(
                      h.generation(), owner.item.generation(), h.owner()));
        })
        .toList();
  }

  private @Nullable MemberEntry memberWith(long prefix) {
    byte[] highest = new byte[NodeId.BYTES];
    Arrays.fill(highest, (byte) -1);
    int rank =
        members.index().rank(NodeId.ofBytes(ByteBuffer.wrap(highest).putLong(prefix).array()));
    MemberEntry entry = rank == 0 ? null : members.index().sorted().get(rank - 1);
    return entry != null && idPrefix(entry.id()) == prefix ? entry : null;
  }

  private static long idPrefix(NodeId id) {
    return Body.Ping.mark(id);
  }
}
