package io.weft.node.dataplane;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.overlay.agent.control.Problem;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects the DNS server to the domain rules. Thread-safe; no call waits for the kernel. */
public final class DomainAccess {
  private static final int MAX_WAITING = 4_096;
  private static final int MAX_BATCH = 256;
  private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Delays the write of dormant grants. No client waits for them, so many can share one write. */
  private static final Executor AFTER_BATCHING =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  private record Request(DomainGrants.Answer answer, CompletableFuture<Void> done) {}

  private record Failure(long nanos, String cause) {}

  private final PolicyEnforcer enforcer;
  private final Runnable wakeWorker;
  private final BlockingQueue<Request> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
  private final AtomicBoolean wakeScheduled = new AtomicBoolean();
  private volatile @Nullable Failure lastFailure;

  /** {@code wakeWorker} must cause a call of {@link #flush}. */
  public DomainAccess(PolicyEnforcer enforcer, Runnable wakeWorker) {
    this.enforcer = enforcer;
    this.wakeWorker = wakeWorker;
  }

  /** Whether the endpoints of one namespace may resolve an outside name. */
  public DomainGrants.Decision decide(List<String> endpointIds, String name) {
    return enforcer.grants().decide(endpointIds, name);
  }

  /** See {@link DomainGrants#isOpen}. */
  boolean isOpen(List<String> endpointIds) {
    return enforcer.grants().isOpen(endpointIds);
  }

  /** See {@link DomainGrants#claims}. */
  Map<String, List<InetAddress>> claims(String endpointId) {
    return enforcer.grants().claims(endpointId);
  }

  /** See {@link DomainGrants#refuses}. */
  boolean refuses(List<String> endpointIds, String name) {
    return enforcer.grants().refuses(endpointIds, name);
  }

  /**
   * Completes once the kernel permits those of the addresses that the rules let the name open: at
   * once for a repeat, and otherwise on the kernel worker. If it fails, withhold the answer.
   */
  public CompletableFuture<Void> permit(
      List<String> endpointIds, String name, List<InetAddress> addresses, long ttlSeconds) {
    if (!enforcer.hostSide()) { // endpoint mode neither writes nor expires grants
      return CompletableFuture.completedFuture(null);
    }
    Request request =
        new Request(
            new DomainGrants.Answer(endpointIds, name, addresses, ttlSeconds),
            new CompletableFuture<>());
    if (enforcer.grants().repeat(System.nanoTime(), request.answer())) {
      request.done().complete(null);
      scheduleRecording();
    } else if (waiting.offer(request)) {
      wakeWorker.run();
    } else {
      fail(request, "too many answers are waiting for the kernel");
    }
    return request.done();
  }

  private void scheduleRecording() {
    if (!wakeScheduled.get()
        && enforcer.grants().hasUnrecorded()
        && !wakeScheduled.getAndSet(true)) {
      AFTER_BATCHING.execute(() -> {
        wakeScheduled.set(false);
        wakeWorker.run();
      });
    }
  }

  /** Writes one batch of answers, and expires old grants. Only for the enforcer's thread. */
  public void flush() {
    List<Request> batch = new ArrayList<>();
    waiting.drainTo(batch, MAX_BATCH);
    if (!waiting.isEmpty()) {
      wakeWorker.run();
    }
    List<DomainGrants.Answer> withheld;
    try {
      withheld = enforcer.permit(System.nanoTime(), batch.stream().map(Request::answer).toList());
    } catch (RuntimeException e) {
      String cause = "the kernel was not updated: " + e.getMessage();
      lastFailure = new Failure(System.nanoTime(), cause);
      batch.forEach(request -> fail(request, cause));
      return;
    }
    for (Request request : batch) {
      if (withheld.contains(request.answer())) {
        fail(request, whyWithheld(request.answer()));
      } else {
        request.done().complete(null);
      }
    }
  }

  private String whyWithheld(DomainGrants.Answer answer) {
    Map<String, Integer> sizes = enforcer.grants().sizes();
    return answer.endpointIds().stream()
        .filter(id -> sizes.getOrDefault(id, 0) >= DomainGrants.MAX_PER_ENDPOINT)
        .map(id ->
            "endpoint %s is using its limit of %d addresses"
                .formatted(id, DomainGrants.MAX_PER_ENDPOINT))
        .findFirst()
        .orElse("the policy's rules are not installed");
  }

  private void fail(Request request, String cause) {
    lastFailure = new Failure(System.nanoTime(), cause);
    request.done().completeExceptionally(new IllegalStateException(cause));
  }

  /** The number of grants on this host. */
  public int size() {
    return enforcer.grants().sizes().values().stream().mapToInt(Integer::intValue).sum();
  }

  public void problems(Consumer<Problem> report) {
    if (!enforcer.hostSide() && !enforcer.grants().sizes().isEmpty()) {
      report.accept(
          Problem.fail(
              "domain-rules-unsupported",
              "domain rules allow nothing on this host, because it enforces policy inside each endpoint",
              enforcer.weakness().map(KernelSupport.Weakness::remedy).orElse("run 'weft doctor'")));
    }
    Failure failure = lastFailure;
    if (failure != null && System.nanoTime() - failure.nanos() < REPORT_NANOS) {
      report.accept(
          Problem.warn(
              "domain-grants-failed",
              "the addresses of an allowed name could not be permitted: " + failure.cause(),
              "remove the cause, or allow the destination by CIDR"));
    }
  }
}
