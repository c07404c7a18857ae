package io.weft.simulator.application;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future whose waits, timeouts and asynchronous stages use virtual time. */
final class VirtualFuture<T> extends CompletableFuture<T> {
  private final VirtualProcess process;

  VirtualFuture(VirtualProcess process) {
    this.process = process;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    VirtualFuture<U> stage = new VirtualFuture<>(process);
    if (isDone()) {
      process.after(0, stage::reportError); // the JDK may complete it without notifying dependents
    } else {
      stage.reportError();
    }
    return stage;
  }

  /** A failed assertion in a callback must fail the test, even if nobody reads this future. */
  private void reportError() {
    // allOf returns a plain future, so this does not recurse.
    var _ =
        allOf(this)
            .whenComplete((_, thrown) -> {
              if (thrown != null && thrown.getCause() instanceof Error error) {
                process.stepper().fail(error);
              }
            });
  }

  @Override
  public Executor defaultExecutor() {
    return task -> process.spawn(0, "async", task);
  }

  @Override
  public T join() {
    process.stepper().blockUnlessOnThread(this::isDone);
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    process.stepper().blockUnlessOnThread(this::isDone);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (process.stepper().onHostThread()) {
      return super.get(timeout, unit);
    }
    process.stepper().block(this::isDone, unit.toNanos(timeout));
    return super.get(0, unit);
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    process.spawn(
        unit.toNanos(timeout), "timeout", () -> completeExceptionally(new TimeoutException()));
    return this;
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    process.spawn(unit.toNanos(timeout), "timeout", () -> complete(value));
    return this;
  }
}
