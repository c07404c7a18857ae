package io.weft.gossip.transport.netty;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits open links in total and per source. An IPv6 source is a /64, since one host can own it
 * all. Thread-safe.
 */
final class LinkQuota {
  private static final int PREFIX_BYTES = 8;

  private final int limit;
  private final int limitPerSource;
  private final Map<Source, Integer> bySource = new HashMap<>();
  private int open;

  private record Source(int length, long prefix) {
    static Source of(InetAddress address) {
      byte[] bytes = address.getAddress();
      long prefix = 0;
      for (int i = 0; i < Math.min(bytes.length, PREFIX_BYTES); i++) {
        prefix = (prefix << Byte.SIZE) | (bytes[i] & 0xff);
      }
      return new Source(bytes.length, prefix);
    }
  }

  LinkQuota(int limit, int limitPerSource) {
    this.limit = limit;
    this.limitPerSource = limitPerSource;
  }

  synchronized boolean tryAcquire(InetAddress from) {
    Source source = Source.of(from);
    int ofSource = bySource.getOrDefault(source, 0);
    if (open >= limit || ofSource >= limitPerSource) {
      return false;
    }
    open++;
    bySource.put(source, ofSource + 1);
    return true;
  }

  synchronized void release(InetAddress from) {
    open--;
    bySource.computeIfPresent(Source.of(from), (s, count) -> count == 1 ? null : count - 1);
  }
}
