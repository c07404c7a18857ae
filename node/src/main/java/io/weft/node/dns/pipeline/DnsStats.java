package io.weft.node.dns.pipeline;

import io.weft.node.dns.rules.LookupListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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
  private volatile LookupListener listener = (_, _, _, _, _) -> {};

  public void onLookup(LookupListener next) {
    listener = next;
  }

  public LookupListener listener() {
    return listener;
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
