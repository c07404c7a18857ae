package io.weft.gossip.embed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.gossip.Member;
import io.weft.gossip.Request;
import io.weft.gossip.RequestException;
import io.weft.gossip.RequestException.Reason;
import io.weft.gossip.embed.RequestCore.Failure;
import io.weft.gossip.embed.RequestCore.Outcome;
import io.weft.gossip.embed.RequestCore.Response;
import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects an application's futures and handlers to the {@link RequestCore} on the loop. */
final class DirectRequests {
  private static final int MAX_NAME_BYTES = 128;
  private static final int MAX_DETAIL_CHARS = 1_000;
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);
  private static final int MAX_BATCH = 128;

  private final MemberLoop loop;
  private final MemberRuntime runtime;
  private final AtomicInteger queued = new AtomicInteger();

  /** Used only on the loop. */
  private int unflushed;

  DirectRequests(MemberLoop loop) {
    this.loop = loop;
    this.runtime = loop.runtime();
  }

  CompletableFuture<byte[]> request(NodeId to, String name, byte[] payload, Duration timeout) {
    return start(to, name, payload, timeout, /* oneWay= */ false, Function.identity());
  }

  CompletableFuture<@Nullable Void> send(NodeId to, String name, byte[] payload, Duration timeout) {
    return this.<@Nullable Void>start(to, name, payload, timeout, /* oneWay= */ true, ack -> null);
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      NodeId to,
      String name,
      byte[] payload,
      Duration timeout,
      boolean oneWay,
      Function<byte[], T> value) {
    Objects.requireNonNull(to, "to");
    checkName(name);
    if (payload.length > Request.MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(tooLarge("the payload", payload));
    }
    if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException("the timeout must be 1 ms to 24 h, not " + timeout);
    }
    loop.checkOpen();
    byte[] copy = payload.clone();
    runtime.trace("request sent", name, to, copy);
    int millis = (int) timeout.toMillis();
    CompletableFuture<Outcome> ended =
        loop.submit(
            done ->
                batched((core, now) -> {
                  Consumer<Outcome> end = o -> done.complete(named(core, to, o));
                  if (!oneWay) {
                    core.requests().request(now, to, name, copy, millis, end);
                  } else if (core.departure().maySend()) {
                    core.requests().send(now, to, name, copy, millis, end);
                  } else {
                    core.countDropped("SEND_FAILED");
                    end.accept(new Failure(Reason.CLOSED, false, "this member is leaving"));
                  }
                }),
            loop::putForLink);
    CompletableFuture<T> result = runtime.newFuture();
    var unused =
        ended.whenComplete( // the caller's callbacks may block on the loop
            (outcome, error) ->
                runtime.spawn(
                    "weft-response",
                    () -> {
                      if (!oneWay || !(outcome instanceof Response)) {
                        trace("response", "request failed", name, to, outcome);
                      }
                      complete(result, name, outcome, value);
                    }));
    return result;
  }

  private void trace(
      String success, String failure, String name, NodeId peer, @Nullable Outcome outcome) {
    switch (outcome) {
      case Response response -> runtime.trace(success, name, peer, response.payload());
      case Failure f ->
          runtime.trace(
              failure,
              name,
              null,
              f.detail() + (f.mayHaveBeenDelivered() ? "" : " (not delivered)"));
      case null -> runtime.trace(failure, name, null, "this membership has stopped");
    }
  }

  /** Adds the member's name to a failure. */
  private static Outcome named(MemberCore core, NodeId to, Outcome outcome) {
    if (!(outcome instanceof Failure f)) {
      return outcome;
    }
    String member = core.gossip().member(to).map(Member::name).orElseGet(to::shortForm);
    return new Failure(
        f.reason(), f.mayHaveBeenDelivered(), "to " + member + " failed: " + f.detail());
  }

  private static <T extends @Nullable Object> void complete(
      CompletableFuture<T> result,
      String name,
      @Nullable Outcome outcome,
      Function<byte[], T> value) {
    switch (outcome == null
        ? new Failure(Reason.CLOSED, true, "failed: this membership has stopped")
        : outcome) {
      case Response response -> result.complete(value.apply(response.payload()));
      case Failure f ->
          result.completeExceptionally(
              new RequestException(
                  f.reason(), f.mayHaveBeenDelivered(), "request '" + name + "' " + f.detail()));
    }
  }

  void handle(String name, Function<Request, ? extends CompletionStage<byte[]>> application) {
    checkName(name);
    Objects.requireNonNull(application, "handler");
    // The core forgets a request at its timeout, so it cannot bound the calls that still block.
    Semaphore threads = new Semaphore(RequestCore.MAX_OPEN);
    RunningHandlers running = loop.departure().handlers;
    RequestCore.Handler handler =
        (request, inbound) -> {
          if (!threads.tryAcquire()) {
            return false;
          }
          running.started(inbound);
          runtime.spawn(
              "weft-request",
              () -> {
                runtime.trace("request", name, request.from(), request.payload());
                CompletionStage<byte[]> stage =
                    Handlers.call(
                        runtime,
                        "request",
                        name,
                        () -> running.run(inbound, () -> application.apply(request)));
                running.ended(inbound); // the core tracks the request until its stage completes
                threads.release();
                stage.whenComplete((payload, error) -> {
                  Outcome outcome = outcome(inbound.oneWay() ? new byte[0] : payload, error);
                  if (!inbound.oneWay() || outcome instanceof Failure) {
                    trace("response sent", "handler failed", name, request.from(), outcome);
                  }
                  loop.putForLink(
                      batched((core, now) -> core.requests().respond(inbound, outcome)));
                });
              });
          return true;
        };
    loop.perform((core, now) -> core.requests().handle(name, handler));
  }

  private static Outcome outcome(byte @Nullable [] payload, @Nullable Throwable error) {
    String detail;
    if (error != null) {
      String text = Handlers.cause(error).toString();
      detail =
          "its handler failed: " + text.substring(0, Math.min(text.length(), MAX_DETAIL_CHARS));
    } else if (payload == null) {
      detail = "its handler's response is null; return an empty array instead";
    } else if (payload.length > Request.MAX_PAYLOAD_BYTES) {
      detail = tooLarge("its handler's response", payload);
    } else {
      return new Response(payload.clone());
    }
    return new Failure(Reason.HANDLER_FAILED, true, detail);
  }

  /** Flushes after the last of the queued tasks, so that their messages share a frame. */
  private MemberLoop.Task batched(MemberLoop.Task task) {
    queued.incrementAndGet();
    return (core, now) -> {
      task.run(core, now);
      if (queued.decrementAndGet() == 0 || ++unflushed >= MAX_BATCH) {
        unflushed = 0;
        core.drain(now);
      }
    };
  }

  private static void checkName(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    boolean valid = bytes.length > 0 && bytes.length <= MAX_NAME_BYTES;
    for (int i = 0; valid && i < name.length(); i++) {
      valid = !Character.isISOControl(name.charAt(i));
    }
    if (!valid || !name.equals(new String(bytes, UTF_8))) {
      throw new IllegalArgumentException(
          "a request's name must be 1 to 128 bytes of UTF-8, without control characters");
    }
  }

  private static String tooLarge(String what, byte[] payload) {
    return what + " has " + payload.length + " bytes; split it into parts of at most 4 MiB";
  }
}
