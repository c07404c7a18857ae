package io.weft.node.dns.pipeline;

import io.weft.node.dns.upstream.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Holds a starting container's first queries until its engine has described its networks. */
final class EngineWait {
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int POLL_MILLIS = 2;
  private static final int MAX_HELD = 64;

  private final Transport transport;
  private boolean pending;
  private long endNanos;
  private int held;

  EngineWait(Transport transport) {
    this.transport = transport;
  }

  boolean isNeeded(Scope scope) {
    boolean wasPending = pending;
    pending = scope.engineNames() == Scope.EngineNames.PENDING;
    if (pending && !wasPending) {
      endNanos = transport.nanoTime() + MAX_NANOS;
    }
    return pending && held < MAX_HELD && transport.nanoTime() - endNanos <= 0;
  }

  /** Completes when the query should be tried again. */
  CompletableFuture<Void> pause() {
    held++;
    return transport.after(POLL_MILLIS).thenRun(() -> held--);
  }
}
