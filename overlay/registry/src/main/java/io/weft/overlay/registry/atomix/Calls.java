package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.raft.RaftRuntime;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Matches Raft responses to requests. Every call ends with a response, a timeout or link loss. */
final class Calls {
  /**
   * The limit on pending calls. A correct engine stays below it, with two appends per voter plus
   * submissions.
   */
  static final int MAX_OPEN_CALLS = 4096;

  static final int VERSION = 1;

  /** Timed-out calls are retained, so that late responses still give latency samples. */
  private static final int MAX_OVERDUE_CALLS = 256;

  /** Responses that do not wait for a commit, and so measure latency. */
  private static final List<Frame.BodyCase> IMMEDIATE_REPLIES =
      List.of(Frame.BodyCase.POLL_REPLY, Frame.BodyCase.VOTE_REPLY, Frame.BodyCase.APPEND_REPLY);

  private record Call(
      MemberId to,
      long sentNanos,
      Frame.BodyCase expected,
      CompletableFuture<Frame> response,
      RaftRuntime.Cancellable timer) {}

  private final RaftRuntime runtime;
  private final AdaptiveTimeout timeouts;
  private final BiConsumer<MemberId, Frame> send;
  private final TreeMap<Long, Call> open = new TreeMap<>();
  private final TreeMap<Long, Call> overdue = new TreeMap<>();
  private long lastCall;

  Calls(RaftRuntime runtime, AdaptiveTimeout timeouts, BiConsumer<MemberId, Frame> send) {
    this.runtime = runtime;
    this.timeouts = timeouts;
    this.send = send;
    // A random start keeps responses from before a restart from matching.
    this.lastCall = runtime.random().nextLong() >>> 8;
  }

  /** The timeout for Raft requests to this peer. */
  long timeoutMillis(MemberId to) {
    return timeouts.millis(to);
  }

  /** The slowest peer's timeout, for requests that may be forwarded to any peer. */
  long slowestTimeoutMillis() {
    return timeouts.slowestMillis();
  }

  /** The upper bound of {@link #timeoutMillis}. */
  long maxTimeoutMillis() {
    return timeouts.maxMillis();
  }

  void onHeartbeat(MemberId leader, boolean idle) {
    timeouts.onHeartbeat(leader, idle, runtime.monotonicNanos());
  }

  /** Sends a request; the future fails without a timely, valid response of the expected type. */
  <R> CompletableFuture<R> call(
      MemberId to,
      Frame.Builder frame,
      Frame.BodyCase expected,
      long timeoutMillis,
      Function<Frame, R> read) {
    if (open.size() >= MAX_OPEN_CALLS) {
      return CompletableFuture.failedFuture(
          new ConnectException("more than " + MAX_OPEN_CALLS + " calls are awaiting a response"));
    }
    long id = ++lastCall;
    CompletableFuture<Frame> response = new CompletableFuture<>();
    RaftRuntime.Cancellable timer =
        runtime.schedule(
            Duration.ofMillis(timeoutMillis),
            () -> {
              expire(id);
              response.completeExceptionally(
                  new TimeoutException(to + " did not respond within " + timeoutMillis + " ms"));
            });
    open.put(id, new Call(to, runtime.monotonicNanos(), expected, response, timer));
    send.accept(to, frame.setVersion(VERSION).setCall(id).build());
    return response.thenApply(read);
  }

  /** Abandons all pending pre-votes. Their responses still give latency samples. */
  void abandonPolls() {
    for (var entry : new TreeMap<>(open).entrySet()) {
      Call call = entry.getValue();
      if (call.expected() == Frame.BodyCase.POLL_REPLY) {
        call.timer().cancel();
        expire(entry.getKey());
        call.response()
            .completeExceptionally(new TimeoutException("another candidate has priority"));
      }
    }
  }

  private void expire(long id) {
    Call call = open.remove(id);
    if (call != null && IMMEDIATE_REPLIES.contains(call.expected())) {
      overdue.put(id, call);
      if (overdue.size() > MAX_OVERDUE_CALLS) {
        overdue.pollFirstEntry();
      }
    }
  }

  /** Completes the matching call; returns false if there is none. */
  boolean onResponse(MemberId from, Frame frame) {
    Call late = overdue.get(frame.getCall());
    if (late != null && Frames.sameMember(late.to(), from)) {
      overdue.remove(frame.getCall());
      timeouts.onResponse(from, late.sentNanos(), runtime.monotonicNanos());
    }
    Call call = open.get(frame.getCall());
    if (call == null || !Frames.sameMember(call.to(), from)) {
      return false;
    }
    boolean failure = frame.getBodyCase() == Frame.BodyCase.FAILURE;
    if (!failure && frame.getBodyCase() != call.expected()) {
      return false;
    }
    open.remove(frame.getCall());
    call.timer().cancel();
    if (IMMEDIATE_REPLIES.contains(call.expected())) {
      timeouts.onResponse(from, call.sentNanos(), runtime.monotonicNanos());
    }
    if (failure) {
      call.response()
          .completeExceptionally(new ConnectException(from + " is temporarily unavailable"));
    } else {
      call.response().complete(frame);
    }
    return true;
  }

  /** Ends the calls to a peer whose link is down. */
  void fail(MemberId peer) {
    timeouts.forget(peer);
    end(call -> Frames.sameMember(call.to(), peer), "the link to " + peer + " is down");
  }

  void failAll() {
    end(call -> true, "the engine is stopping");
  }

  private void end(java.util.function.Predicate<Call> which, String why) {
    List<Call> ended = new ArrayList<>();
    open.values()
        .removeIf(call -> {
          boolean ends = which.test(call);
          if (ends) {
            ended.add(call);
          }
          return ends;
        });
    for (Call call : ended) {
      call.timer().cancel();
      call.response().completeExceptionally(new ConnectException(why));
    }
  }
}
