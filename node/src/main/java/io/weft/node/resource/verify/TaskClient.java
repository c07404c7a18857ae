package io.weft.node.resource.verify;

import io.weft.node.api.Json;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.registry.Host;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Sends tasks to hosts, and retries them while a change spreads through the cluster. */
final class TaskClient {
  private static final long FIRST_WAIT_MILLIS = 300;
  private static final long MIN_PAUSE_MILLIS = 25;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  /**
   * The time that a host gets to refute its failure. The test's own load can make gossip declare a
   * busy host failed, until it refutes that.
   */
  private static final long REFUTE_MILLIS = 10_000;

  private final CoreClient calls;
  private final TaskServer local;
  private final NodeId self;

  TaskClient(CoreClient calls, TaskServer local, NodeId self) {
    this.calls = calls;
    this.local = local;
    this.self = self;
  }

  /** Applies the function to all items at once. */
  static <T> Map<T, TaskResult> each(Collection<T> items, Function<T, TaskResult> work) {
    Map<T, CompletableFuture<TaskResult>> started = new LinkedHashMap<>();
    items.forEach(item ->
        started.put(
            item,
            CompletableFuture.supplyAsync(() -> work.apply(item), Thread::startVirtualThread)));
    Map<T, TaskResult> results = new LinkedHashMap<>();
    started.forEach((item, result) ->
        results.put(
            item, result.exceptionally(e -> TaskResult.retry(TaskResult.causeOf(e))).join()));
    return results;
  }

  /**
   * Runs a task with retries. Attempts get longer, so that a lost first packet costs little and a
   * slow host still passes.
   */
  TaskResult run(Pair pair, Task task, long timeoutMillis, BooleanSupplier cancelled) {
    long startNanos = System.nanoTime();
    long elapsedMillis = 0;
    long aliveAtMillis = 0;
    while (true) {
      Task attempt = task.waiting(Math.max(FIRST_WAIT_MILLIS, elapsedMillis));
      Optional<TaskResult> down = down(pair.from()).or(() -> down(pair.to()));
      TaskResult result = down.orElseGet(() -> once(pair.from(), attempt));
      elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      if (down.isEmpty()) {
        aliveAtMillis = elapsedMillis;
      }
      boolean mayReturn =
          down.isPresent()
              && task.kind() != Task.Kind.HELLO
              && elapsedMillis - aliveAtMillis < REFUTE_MILLIS;
      if (!(result.unexplained() || mayReturn)
          || elapsedMillis >= timeoutMillis
          || cancelled.getAsBoolean()) {
        return result;
      }
      LockSupport.parkNanos(
          TimeUnit.MILLISECONDS.toNanos(
              Math.clamp(elapsedMillis / 8, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS)));
    }
  }

  /**
   * A failure if gossip lists the host as down. A host that gossip does not list may have just
   * joined, so it is still tried.
   */
  private Optional<TaskResult> down(Host host) {
    return calls.members().stream()
        .filter(member -> member.id().equals(host.id()) && !member.present())
        .findFirst()
        .map(_ -> unreachable(host));
  }

  static TaskResult unreachable(Host host) {
    return TaskResult.failed(host.name() + " is down or unreachable", unreachableHint(host));
  }

  static String unreachableHint(Host host) {
    return "check that the agent on %1$s runs, and see 'weft peers'; if the host is gone, run 'weft node remove %1$s'"
        .formatted(host.name());
  }

  TaskResult once(Host host, Task task) {
    if (host.id().equals(self)) {
      return local.run(self, task);
    }
    try {
      CompletableFuture<byte[]> response =
          calls.ask(reply ->
              new RpcController.Call(host.id(), TaskServer.TOPIC, Json.bytes(task), reply));
      return Json.answer(Fixture.bounded(response).join(), TaskResult.class);
    } catch (CompletionException | IOException e) {
      return TaskResult.retry(
          "%s is down or unreachable: %s".formatted(host.name(), TaskResult.causeOf(e)));
    }
  }
}
