package io.weft.gossip.embed;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the handler calls that a {@link Departure} waits for. Any object may stand for a call.
 * Thread-safe.
 */
final class RunningHandlers {
  private final Set<Object> running = ConcurrentHashMap.newKeySet();

  /** The calls that have themselves called {@code leave()}, which must not wait for them. */
  private final Set<Object> leavers = ConcurrentHashMap.newKeySet();

  @SuppressWarnings("ThreadLocalUsage") // a handler of one member may stop another
  private final ThreadLocal<@Nullable Object> current = new ThreadLocal<>();

  /** Registers a call. Do it on the loop, so that a departure cannot miss it. */
  void started(Object call) {
    running.add(call);
  }

  void ended(Object call) {
    running.remove(call);
  }

  /** Runs the application's part of a call. */
  <T> T run(Object call, Supplier<T> handler) {
    current.set(call);
    try {
      return handler.get();
    } finally {
      current.remove();
    }
  }

  /** If this thread is running a handler, marks that call as a leaver and returns true. */
  boolean markLeaver() {
    Object call = current.get();
    if (call != null) {
      leavers.add(call);
    }
    return call != null;
  }

  boolean isLeaver(Object call) {
    return leavers.contains(call);
  }

  boolean hasLeavers() {
    return !leavers.isEmpty();
  }

  boolean onlyLeaversRun() {
    return leavers.containsAll(running);
  }

  boolean noneRuns() {
    return running.isEmpty();
  }
}
