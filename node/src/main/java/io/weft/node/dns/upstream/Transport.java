package io.weft.node.dns.upstream;

import io.weft.node.dns.wire.Query;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * All the I/O that one namespace's queries need. Its futures complete on one thread, the same one
 * that runs {@link #execute}'s tasks, so its users need no locks.
 */
public interface Transport extends Executor {
  /** The queries that one namespace may have waiting, for each kind of wait. */
  int MAX_WAITING = 256;

  /** Sends one query. Cancelling the result abandons the exchange. */
  CompletableFuture<Outcome> exchange(Upstream server, Query query, boolean tcp, int timeoutMillis);

  /** Starts a timer. Cancelling the result stops it. */
  CompletableFuture<Void> after(int millis);

  long nanoTime();

  /** An unpredictable ID. */
  int nextQueryId();

  /** A transport whose sockets do not count against this one's limit for each server. */
  Transport withOwnQuota();
}
