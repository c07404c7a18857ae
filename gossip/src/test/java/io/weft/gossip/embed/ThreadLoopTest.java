package io.weft.gossip.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tasks run one at a time and in order, on whichever thread. */
@Timeout(120)
class ThreadLoopTest {
  private final AtomicLong deadline = new AtomicLong(Long.MAX_VALUE);
  private final CompletableFuture<Boolean> fired = new CompletableFuture<>();
  private final MemberRuntime.Loop loop =
      new SystemRuntime()
          .newLoop(
              "test",
              deadline::get,
              () -> {
                deadline.set(Long.MAX_VALUE);
                fired.complete(true);
              });

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void helpersKeepEachProducersOrder() throws Exception {
    int tasks = 30_000; // more than the queue holds
    Executor closed =
        _ -> {
          throw new RejectedExecutionException();
        };
    List<Executor> helpers = List.of(Runnable::run, closed, _ -> {});
    List<Integer> ran = new ArrayList<>();
    List<Thread> producers = new ArrayList<>();
    for (int producer = 0; producer < 3; producer++) {
      int first = producer * tasks;
      Runnable produce =
          () ->
              IntStream.range(first, first + tasks)
                  .forEach(i -> loop.execute(() -> ran.add(i), helpers.get(i % 3)));
      producers.add(Thread.ofPlatform().start(produce));
    }
    for (Thread producer : producers) {
      producer.join();
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    loop.execute(() -> done.complete(true));
    done.get();
    ran.sort((a, b) -> a / tasks - b / tasks); // stable
    assertThat(ran).isEqualTo(IntStream.range(0, 3 * tasks).boxed().toList());
  }

  @Test
  void deadlineThatAHelperSetsFires() throws Exception {
    loop.execute(() -> deadline.set(System.nanoTime() + 10_000_000), Runnable::run);
    assertThat(fired.get()).isTrue();
  }

  @Test
  void failureOnAHelperStopsTheLoopAndSparesTheHelper() {
    loop.execute(
        () -> {
          throw new IllegalStateException("a defect");
        },
        Runnable::run);
    CompletableFuture<Boolean> later = new CompletableFuture<>();
    loop.execute(() -> later.complete(true), Runnable::run);
    loop.close();
    assertThat(later).isNotDone();
  }
}
