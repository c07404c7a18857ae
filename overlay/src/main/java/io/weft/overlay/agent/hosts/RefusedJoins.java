package io.weft.overlay.agent.hosts;

import io.weft.collect.BoundedMap;
import io.weft.overlay.agent.control.HostContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Rate-limits failed joins per source, since each can cost a registry entry. */
public final class RefusedJoins {
  /** After this many failures within the window, requests are rejected unchecked. */
  public static final int MAX_OF_ONE_SOURCE = 8;

  public static final long WINDOW_MILLIS = 60_000;

  /** The limit on tracked sources. The source with the oldest last failure is evicted first. */
  public static final int MAX_SOURCES = 1024;

  private static final int MAX_SOURCE_CHARS = 64;

  private final HostContext context;
  private final Map<String, Deque<Long>> bySource = BoundedMap.inInsertionOrder(MAX_SOURCES);

  public RefusedJoins(HostContext context) {
    this.context = context;
  }

  public void add(String from) {
    String source = key(from);
    Deque<Long> times = bySource.remove(source);
    if (times == null) {
      times = new ArrayDeque<>();
    }
    times.addLast(context.now());
    if (times.size() > MAX_OF_ONE_SOURCE) {
      times.removeFirst();
    }
    bySource.put(source, times);
  }

  public boolean tooMany(String from) {
    Deque<Long> times = bySource.get(key(from));
    long since = context.now() - WINDOW_MILLIS * HostContext.NANOS_PER_MILLI;
    while (times != null && !times.isEmpty() && times.getFirst() <= since) {
      times.removeFirst();
    }
    return times != null && times.size() >= MAX_OF_ONE_SOURCE;
  }

  private static String key(String from) {
    return from.substring(0, Math.min(from.length(), MAX_SOURCE_CHARS));
  }
}
