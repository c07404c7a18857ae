package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.Member;
import io.weft.gossip.QueryResult;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tracks local queries until every target has sent its final reply, or the timeout expires. */
final class PendingQueries {
  static final int MAX_OPEN = 16;

  /** Limit on the total size of one query's responses. */
  static final int MAX_RESPONSE_BYTES = 4 << 20;

  private static final class Open {
    final UserItem item;
    final long ticket;
    final long startNanos;
    final long deadlineNanos;
    final TreeMap<NodeId, Member> silent = new TreeMap<>();
    final TreeSet<NodeId> unfinished = new TreeSet<>();
    final LinkedHashMap<NodeId, QueryResult.Response> responses = new LinkedHashMap<>();
    int bytes;
    int leftOut;

    Open(UserItem item, long ticket, Step step, long timeoutMillis) {
      this.item = item;
      this.ticket = ticket;
      this.startNanos = step.nowNanos();
      this.deadlineNanos = step.in(timeoutMillis);
    }
  }

  /** Keyed by sequence number. */
  private final TreeMap<Long, Open> open = new TreeMap<>();

  private final Schedule schedule;

  PendingQueries(Schedule schedule) {
    this.schedule = schedule;
  }

  boolean full() {
    return open.size() >= MAX_OPEN;
  }

  void start(Step step, UserItem item, long ticket, long timeoutMillis, List<Member> targets) {
    Open query = new Open(item, ticket, step, timeoutMillis);
    for (Member member : targets) {
      query.silent.put(member.id(), member);
      query.unfinished.add(member.id());
    }
    open.put(item.number(), query);
    updateDeadline();
  }

  void onReply(Step step, Member from, Body.Reply reply) {
    Open query = open.get(reply.number());
    if (query == null || query.item.generation() != reply.generation()) {
      return;
    }
    QueryResult.Response before = query.responses.get(from.id());
    if (before != null && (before.answer() != null || reply.kind() != Body.Reply.Kind.ANSWER)) {
      if (reply.kind() != Body.Reply.Kind.ACK) {
        query.unfinished.remove(from.id());
        updateDeadline();
      }
      return;
    }
    query.silent.remove(from.id());
    if (reply.kind() != Body.Reply.Kind.ACK) {
      query.unfinished.remove(from.id());
      updateDeadline();
    }
    long millis = (step.nowNanos() - query.startNanos) / Step.NANOS_PER_MILLI;
    query.responses.put(
        from.id(), new QueryResult.Response(from.id(), from.name(), payload(query, reply), millis));
  }

  private static byte @Nullable [] payload(Open query, Body.Reply reply) {
    if (reply.kind() != Body.Reply.Kind.ANSWER) {
      return null;
    }
    ByteString payload = reply.answer();
    if (query.bytes + payload.size() > MAX_RESPONSE_BYTES) {
      query.leftOut++;
      return null;
    }
    query.bytes += payload.size();
    return payload.toByteArray();
  }

  private void updateDeadline() {
    schedule.queryNanos = Long.MAX_VALUE;
    for (Open query : open.values()) {
      schedule.queryNanos =
          Math.min(
              schedule.queryNanos,
              query.unfinished.isEmpty() ? query.startNanos : query.deadlineNanos);
    }
  }

  void runDue(Step step, Member self) {
    List<Open> finished = new ArrayList<>();
    for (Open query : open.values()) {
      if (query.unfinished.isEmpty() || query.deadlineNanos <= step.nowNanos()) {
        finished.add(query);
      }
    }
    for (Open query : finished) {
      open.remove(query.item.number());
      QueryResult result =
          new QueryResult(
              query.item.ltime(),
              List.copyOf(query.responses.values()),
              List.copyOf(query.silent.values()),
              query.leftOut);
      String cause = query.unfinished.isEmpty() ? "all queried members responded" : "timed out";
      step.out().emit(new GossipEvent.QueryEnded(self, query.ticket, result, cause));
    }
    updateDeadline();
  }
}
