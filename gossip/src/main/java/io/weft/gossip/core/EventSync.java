package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Body.EventCursor;
import io.weft.gossip.wire.UserItem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Makes user events reliable (INV-EVT-1). A member offers the heads of its {@link EventReplica}s,
 * and a peer that is behind pulls the rest. The sender offers until every peer has acknowledged.
 * Other members offer to random peers, in case the sender is gone or unreachable.
 */
final class EventSync {
  private static final int MAX_ATTEMPTS = 5;

  /** Bounds the reorder buffers and the responses in flight. */
  private static final int MAX_PULLS = 32;

  /** An open request, one per stream, for the events from {@code base} towards {@code target}. */
  private record Pull(
      MemberEntry source, long base, EventCursor target, int attempt, long deadlineNanos) {}

  private final GossipConfig config;
  private final Members members;
  private final Schedule schedule;
  private final RandomGenerator random;
  private final EventStore store;
  private final EventOutbox outbox;
  private final Map<EventReplica, Pull> pulls = new LinkedHashMap<>();
  private @Nullable SendWindow window;
  private long nextRoundNanos = Long.MIN_VALUE / 2;
  private long nextFullOfferNanos = Long.MIN_VALUE;
  private long memberChanges;

  /**
   * Offers continue until this time after a membership change, since a returning member may still
   * have to learn of a gap.
   */
  private long settledNanos = Long.MIN_VALUE;

  EventSync(
      GossipConfig config,
      Members members,
      Outbox outbox,
      Broadcasts broadcasts,
      Schedule schedule,
      RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.schedule = schedule;
    this.random = random;
    this.store = new EventStore(members, broadcasts);
    this.outbox = new EventOutbox(members, outbox, schedule);
  }

  /** Whether every present peer is known to pull the events that are not gossiped. */
  boolean reachesAll() {
    return window != null && window.allResponded();
  }

  boolean delivered(long nowNanos) {
    return window == null || window.delivered(nowNanos);
  }

  /** Returns why no event can be accepted now, or an empty string. */
  String rejection(Step step) {
    MemberEntry slow = window == null ? null : window.blocker(step);
    return slow == null
        ? ""
        : "member '"
            + slow.item.name()
            + "' has not acknowledged the last "
            + SendWindow.MAX_UNACKNOWLEDGED
            + " events; try again in a second";
  }

  void publish(Step step, UserItem event) {
    EventReplica stream = store.appendOwn(step, event);
    if (window == null || window.stream.generation != stream.generation) {
      window = new SendWindow(members, stream);
    }
    schedule.eventStreams = true;
    wakeAt(step.nowNanos());
  }

  /** Returns whether to deliver an event that arrived by gossip. */
  boolean admitGossiped(Step step, UserItem event) {
    schedule.eventStreams = true;
    EventReplica stream = store.replica(step, event.owner(), event.generation());
    return stream != null && stream.admitEarly(event.number());
  }

  void receive(Step step, MemberEntry peer, Body.OfEvents message) {
    schedule.eventStreams = true;
    switch (message) {
      case Body.EventOffer offer -> offer.heads().forEach(head -> onOffer(step, peer, head));
      case Body.EventRequest request -> onRequest(step, peer, request.head());
      case Body.EventBatch batch -> onBatch(step, peer, batch);
    }
  }

  private void onOffer(Step step, MemberEntry peer, EventCursor head) {
    noteAcknowledgement(step, peer, head);
    EventReplica stream = store.replica(step, head.owner(), head.generation());
    if (stream == null) {
      return;
    }
    stream.onOffer(head, step.nowNanos());
    if (stream.isBehind(head) && !pulls.containsKey(stream) && pulls.size() < MAX_PULLS) {
      pull(step, stream, peer, head, 1);
    } else {
      acknowledge(step, peer, stream);
    }
  }

  private void onRequest(Step step, MemberEntry peer, EventCursor head) {
    noteAcknowledgement(step, peer, head);
    EventReplica stream = store.find(head);
    if (stream != null && head.position() < stream.head().position()) {
      outbox.respond(step, peer, stream, head.position());
    }
  }

  private void onBatch(Step step, MemberEntry peer, Body.EventBatch batch) {
    EventReplica stream = store.find(batch.floor());
    Pull pull = pulls.get(stream);
    if (stream == null || pull == null) {
      return;
    }
    store.apply(step, peer.id(), stream, batch);
    if (!stream.isBehind(pull.target()) && stream.head().position() >= batch.end()) {
      endPull(stream);
      acknowledge(step, peer, stream);
    } else if (batch.end() > pull.base() && stream.head().position() >= batch.end()) {
      pull(step, stream, pull.source(), pull.target(), 1);
    }
  }

  private void acknowledge(Step step, MemberEntry peer, EventReplica stream) {
    if (peer.id().equals(stream.owner)) {
      outbox.offer(step, peer, List.of(stream.head()));
    }
  }

  private void noteAcknowledgement(Step step, MemberEntry peer, EventCursor head) {
    if (window != null && window.stream.equals(store.find(head))) {
      window.acknowledge(step, peer, head.position());
      wakeAt(step.nowNanos());
    }
  }

  private void pull(
      Step step, EventReplica stream, MemberEntry source, EventCursor target, int attempt) {
    long deadline = step.in(config.gossipIntervalMillis() * attempt * schedule.budget.stretch());
    pulls.put(stream, new Pull(source, stream.head().position(), target, attempt, deadline));
    outbox.request(step, source, stream.head());
    wakeAt(deadline);
  }

  private void endPull(EventReplica stream) {
    pulls.remove(stream);
    stream.clearBuffer();
  }

  /** Retries overdue requests, and offers local events to the peers that lack them. */
  void runDue(Step step) {
    schedule.eventsNanos = Long.MAX_VALUE;
    nextRoundNanos = step.in(SendWindow.ROUND_MILLIS * schedule.budget.stretch());
    new LinkedHashMap<>(pulls).forEach((stream, pull) -> retry(step, stream, pull));
    SendWindow own = window;
    if (own != null && (own.stream.size() > 0 || step.nowNanos() < settledNanos)) {
      own.takeDue(step).forEach(peer -> outbox.offer(step, peer, List.of(own.stream.head())));
      wakeAt(own.nextOfferNanos());
    }
  }

  private void retry(Step step, EventReplica stream, Pull pull) {
    int attempt = stream.head().position() > pull.base() ? 1 : pull.attempt() + 1;
    if (pull.deadlineNanos() > step.nowNanos()) {
      wakeAt(pull.deadlineNanos());
    } else if (attempt <= MAX_ATTEMPTS && stream.isBehind(pull.target())) {
      pull(step, stream, pull.source(), pull.target(), attempt);
    } else {
      endPull(stream);
    }
  }

  /** Runs anti-entropy once per probe interval. It stops when events and membership are old. */
  void eachInterval(Step step) {
    if (memberChanges != members.index().changes()) {
      memberChanges = members.index().changes();
      settledNanos = step.in(Broadcasts.RECENT_MILLIS);
      wakeAt(step.nowNanos());
    }
    boolean full = nextFullOfferNanos <= step.nowNanos();
    if (full) {
      nextFullOfferNanos = step.in(config.syncIntervalMillis());
      expire(step);
    }
    boolean settling = step.nowNanos() < settledNanos;
    if (store.retainsEvents() || settling) {
      long oldestMillis = settling ? UserItem.MAX_AGE_MILLIS : Broadcasts.RECENT_MILLIS;
      List<EventCursor> heads =
          store.heads(step, full ? oldestMillis : config.syncIntervalMillis());
      MemberEntry peer = heads.isEmpty() ? null : members.index().any(random);
      if (peer != null) {
        outbox.offer(step, peer, Shuffle.rotated(heads, random));
      }
    }
  }

  private void expire(Step step) {
    store.expire(step);
    outbox.forgetIdle(step);
    if (window != null) {
      window.forgetDeparted();
    }
    schedule.eventStreams = !store.isEmpty();
  }

  private void wakeAt(long nanos) {
    schedule.eventsNanos = Math.min(schedule.eventsNanos, Math.max(nanos, nextRoundNanos));
  }
}
