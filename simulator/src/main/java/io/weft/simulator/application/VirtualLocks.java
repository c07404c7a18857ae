package io.weft.simulator.application;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds who holds the lock or monitor that a host's thread waits for, and so finds deadlocks. */
final class VirtualLocks {
  private static final int MAX_FRAMES = 12;

  private final VirtualThreadInternals jdk;
  private final VirtualThreads threads;

  VirtualLocks(VirtualThreadInternals jdk, VirtualThreads threads) {
    this.jdk = jdk;
    this.threads = threads;
  }

  /** Whether a thread outside this simulation, such as a parallel test's, holds the lock. */
  boolean heldOutside(@Nullable Object blocker) {
    Thread owner = blocker instanceof AbstractOwnableSynchronizer lock ? jdk.owner(lock) : null;
    if (owner == null || threads.has(owner)) {
      return false;
    }
    VirtualHostThread other = VirtualThreadHooks.of(owner);
    return other == null ? owner.isAlive() : !other.gone();
  }

  static boolean upgradesReadLock(Object blocker) {
    return blocker.getClass().getNestHost() == ReentrantReadWriteLock.class
        && blocker instanceof AbstractOwnableSynchronizer
        && VirtualJdk.holdsReadLock(blocker);
  }

  boolean heldAnonymously(Object blocker) {
    return blocker instanceof StampedLock
        || (blocker.getClass().getNestHost() == ReentrantReadWriteLock.class
            && blocker instanceof AbstractOwnableSynchronizer lock
            && jdk.owner(lock) == null
            && !upgradesReadLock(lock));
  }

  @Nullable VirtualHostThread lockHolder(@Nullable Object blocker) {
    return blocker instanceof AbstractOwnableSynchronizer lock
        ? VirtualThreadHooks.of(jdk.owner(lock))
        : null;
  }

  @Nullable VirtualHostThread monitorHolder(@Nullable Object monitor) {
    return threads.all().stream()
        .filter(other -> monitor != null && other.monitors().holds(monitor))
        .findFirst()
        .orElse(null);
  }

  /** The thread that this one waits for without a timeout, if it waits for a lock or monitor. */
  private @Nullable VirtualHostThread holder(VirtualHostThread waiter) {
    return switch (waiter.thread().getState()) {
      case BLOCKED -> monitorHolder(waiter.monitors().wanted());
      case WAITING ->
          waiter.remainingNanos() == VirtualHostThread.FOREVER
              ? lockHolder(LockSupport.getBlocker(waiter.thread()))
              : null;
      default -> null;
    };
  }

  /**
   * The threads from this one to a cycle, or to a crashed or ended holder of a lock; empty if the
   * thread may yet continue.
   */
  List<VirtualHostThread> deadlock(VirtualHostThread start) {
    List<VirtualHostThread> chain = new ArrayList<>();
    for (VirtualHostThread next = start; next != null; next = holder(next)) {
      if (chain.contains(next)) {
        return Collections.unmodifiableList(chain);
      }
      chain.add(next);
      if (next.gone()) {
        return Collections.unmodifiableList(chain);
      }
    }
    return List.of();
  }

  /** Where a thread waits, from the call that the application made. */
  static StackTraceElement[] stack(VirtualHostThread thread) {
    return Stream.of(thread.thread().getStackTrace())
        .filter(frame -> !frame.getClassName().startsWith(VirtualLocks.class.getPackageName()))
        .filter(frame -> !frame.getClassName().matches(".*\\.(VirtualThread|LockSupport)"))
        .toArray(StackTraceElement[]::new);
  }

  static String describe(Collection<VirtualHostThread> threads) {
    return threads.stream()
        .map(thread ->
            Stream.of(stack(thread))
                .limit(MAX_FRAMES)
                .map(frame -> "\n      at " + frame)
                .collect(Collectors.joining("", "\n  " + thread, "")))
        .collect(Collectors.joining());
  }
}
