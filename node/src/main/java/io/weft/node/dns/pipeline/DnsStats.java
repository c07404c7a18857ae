package io.weft.node.dns.pipeline;

import io.weft.node.dns.rules.LookupListener;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts the responses of all resolvers. Thread-safe. */
public final class DnsStats {
  /** How a query ended. */
  public enum Result {
    LOCAL,
    NXDOMAIN,
    FORWARDED,
    SERVFAIL,
    INVALID,
    REFUSED
  }

  private final Map<Result, LongAdder> counts = new ConcurrentHashMap<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile LookupListener listener = (_, _, _, _, _) -> {};

  public void onLookup(LookupListener next) {
    listener = next;
  }

  public LookupListener listener() {
    return listener;
  }

  /** Counts a query as in flight until the future completes. */
  void track(CompletableFuture<?> query) {
    inFlight.incrementAndGet();
    var _ = query.whenComplete((_, _) -> inFlight.decrementAndGet());
  }

  public boolean isIdle() {
    return inFlight.get() == 0;
  }

  public void record(Result result) {
    counter(result).increment();
  }

  public long count(Result result) {
    return counter(result).sum();
  }

  private LongAdder counter(Result result) {
    return counts.computeIfAbsent(result, _ -> new LongAdder());
  }
}
