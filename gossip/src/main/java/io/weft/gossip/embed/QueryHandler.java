package io.weft.gossip.embed;

import io.weft.gossip.Query;
import io.weft.gossip.core.GossipInput;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs an application's query handler on one virtual thread per query, so that it may block. */
final class QueryHandler implements Predicate<Query> {
  static final int MAX_RUNNING = 64;

  private final Function<Query, ? extends CompletionStage<byte @Nullable []>> application;
  private final MemberLoop loop;
  private final Semaphore permits = new Semaphore(MAX_RUNNING);

  QueryHandler(
      Function<Query, ? extends CompletionStage<byte @Nullable []>> application, MemberLoop loop) {
    this.application = application;
    this.loop = loop;
  }

  /** Returns false at the concurrency limit; the caller then replies without a payload. */
  @Override
  public boolean test(Query query) {
    if (!permits.tryAcquire()) {
      return false;
    }
    Object call = new Object();
    loop.departure().handlers.started(call);
    loop.runtime().spawn("weft-query", () -> run(query, call));
    return true;
  }

  private void run(Query query, Object call) {
    RunningHandlers running = loop.departure().handlers;
    loop.runtime().trace("query", query.name(), query.from(), query.payload());
    CompletableFuture<GossipInput> result = loop.runtime().newFuture();
    Handlers.<byte @Nullable []>call(
            loop.runtime(),
            "query",
            query.name(),
            () -> running.run(call, () -> application.apply(query)))
        .whenComplete((payload, error) -> {
          loop.runtime().trace("answer sent", query.name(), query.from(), payload);
          result.complete(answer(query, payload));
        });
    if (!result.isDone()) { // a stage that never completes must not keep its permit
      var unused =
          result.completeOnTimeout(
              answer(query, null), query.timeoutMillis(), TimeUnit.MILLISECONDS);
    }
    var unused =
        result.thenAccept(answer -> {
          permits.release();
          loop.put((core, now) -> {
            running.ended(call);
            core.step(now, answer);
          });
        });
  }

  private GossipInput answer(Query query, byte @Nullable [] payload) {
    try {
      return GossipInput.Answer.of(query, payload);
    } catch (IllegalArgumentException tooLarge) {
      Handlers.report(loop.runtime(), "query", query.name(), tooLarge);
      return GossipInput.Answer.of(query, null);
    }
  }
}
