package io.weft.gossip.core;

import io.weft.gossip.budget.TokenBucket;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Body.EventCursor;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Packs cursors and events into messages. Traffic to or from a restricted member is paced well
 * below its rate limits, because exceeding them would also drop its probes. {@link EventSync}
 * retries whatever the pacing withholds.
 */
final class EventOutbox {
  /**
   * The message limit per response or offer. A socket's default buffer holds several such bursts.
   */
  private static final int MAX_MESSAGES = 16;

  // Upper bounds on encoding overhead.
  private static final int FRAME_BYTES = 140;
  private static final int CURSOR_BYTES = 68;
  private static final int EVENT_BYTES = 80;

  // A message costs one token, and one more for each TOKEN_BYTES.
  private static final int TOKEN_BYTES = 10 * 1_024;
  private static final int TOKENS_PER_SECOND = 80;
  private static final int BURST_TOKENS = 200;

  /** The rate-limit tokens that event batches must leave for requests and acknowledgements. */
  private static final int RESERVED_TOKENS = 2 * MAX_MESSAGES;

  private final Members members;
  private final Outbox outbox;
  private final Schedule schedule;
  private final TreeMap<NodeId, TokenBucket> paced = new TreeMap<>();

  EventOutbox(Members members, Outbox outbox, Schedule schedule) {
    this.members = members;
    this.outbox = outbox;
    this.schedule = schedule;
  }

  void offer(Step step, MemberEntry peer, List<EventCursor> heads) {
    int each = Math.min(Body.EventOffer.MAX_HEADS, roomBytes(peer) / CURSOR_BYTES);
    int end = Math.min(heads.size(), each * MAX_MESSAGES);
    for (int i = 0; i < end && hasTokens(step, peer, 0); i += each) {
      List<EventCursor> some = heads.subList(i, Math.min(end, i + each));
      send(step, peer, new Body.EventOffer(some), some.size() * CURSOR_BYTES);
    }
  }

  void request(Step step, MemberEntry peer, EventCursor head) {
    if (hasTokens(step, peer, 0)) {
      send(step, peer, new Body.EventRequest(head), CURSOR_BYTES);
    }
  }

  /** Sends the next events after a position, or only the floor if none are retained. */
  void respond(Step step, MemberEntry peer, EventReplica stream, long position) {
    if (!hasTokens(step, peer, RESERVED_TOKENS)) {
      return;
    }
    long base = Math.max(position, stream.floor().position());
    List<List<UserItem>> batches = pack(step, stream, base, roomBytes(peer));
    long end = base + batches.stream().mapToInt(List::size).sum();
    long floorAge = ageMillis(step, stream.floorFiredNanos());
    for (List<UserItem> events : batches) {
      Body batch = new Body.EventBatch(stream.floor(), floorAge, base, end, events);
      send(step, peer, batch, events.stream().mapToInt(EventOutbox::bytes).sum());
      base += events.size();
    }
  }

  /** How many events of this size a peer without a link receives per message. */
  int perDatagram(UserItem event) {
    return Math.max(1, (outbox.datagramBytes() - FRAME_BYTES) / bytes(event));
  }

  void forgetIdle(Step step) {
    paced.values().removeIf(bucket -> bucket.tokens(step.nowNanos()) == BURST_TOKENS);
  }

  private static List<List<UserItem>> pack(Step step, EventReplica stream, long base, int room) {
    List<List<UserItem>> batches = new ArrayList<>();
    batches.add(new ArrayList<>());
    int used = 0;
    int count = 0;
    for (EventReplica.Entry entry : stream.after(base)) {
      int bytes = bytes(entry.item());
      boolean full = used + bytes > room;
      if (++count > EventReplica.MAX_AHEAD
          || bytes > room
          || (full && batches.size() == MAX_MESSAGES)) {
        break;
      }
      if (full) {
        batches.add(new ArrayList<>());
        used = 0;
      }
      batches.getLast().add(entry.item().aged(ageMillis(step, entry.firedNanos())));
      used += bytes;
    }
    return batches;
  }

  private static long ageMillis(Step step, long firedNanos) {
    return Math.min(UserItem.MAX_AGE_MILLIS, (step.nowNanos() - firedNanos) / Step.NANOS_PER_MILLI);
  }

  private static int bytes(UserItem event) {
    return EVENT_BYTES + UserItem.bytes(event.name(), event.payload().size(), null);
  }

  private int roomBytes(MemberEntry peer) {
    return outbox.budgetBytes(peer.id()) - FRAME_BYTES;
  }

  private boolean hasTokens(Step step, MemberEntry peer, int reserved) {
    TokenBucket bucket = paced.get(peer.id());
    return bucket == null || bucket.tokens(step.nowNanos()) > reserved;
  }

  private void send(Step step, MemberEntry peer, Body body, int bytes) {
    if (step.out().isRestricted(peer.id()) || step.out().isRestricted(members.self().id())) {
      paced
          .computeIfAbsent(
              peer.id(),
              id -> new TokenBucket(BURST_TOKENS, Step.NANOS_PER_SECOND / TOKENS_PER_SECOND))
          .charge(step.nowNanos(), (1L + bytes / TOKEN_BYTES) * schedule.budget.stretch());
    }
    outbox.sendAlone(step, peer, body);
  }
}
