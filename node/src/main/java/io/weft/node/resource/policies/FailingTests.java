package io.weft.node.resource.policies;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.input.InputText;
import io.weft.overlay.policy.Assertions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reports the policy tests that containers have broken since the policies were applied. */
public final class FailingTests {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final PolicyTests tests;
  private volatile List<Assertions.Failure> failures = List.of();
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private long dueNanos = System.nanoTime();

  public FailingTests(PolicyTests tests) {
    this.tests = tests;
  }

  /** Reports the last run's result, and starts another run if one is due. */
  public synchronized void problems(Consumer<Problem> report) {
    if (tests.current().get().tested().isEmpty()) {
      failures = List.of();
    } else if (running.isDone() && System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + PERIOD_NANOS;
      running = CompletableFuture.runAsync(this::run, Thread::startVirtualThread);
    }
    failures.stream()
        .limit(1)
        .map(failure ->
            Problem.warn(
                "policy-test-failed",
                InputText.escape(failure.toString()),
                "correct that container's labels, the policies or the test"))
        .forEach(report);
  }

  private void run() {
    PolicyContext context = tests.contexts().get();
    failures = Assertions.failures(context.placement(), context.policies());
  }
}
