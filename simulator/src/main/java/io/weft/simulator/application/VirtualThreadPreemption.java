package io.weft.simulator.application;

import io.weft.simulator.world.World;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Suspends a thread for a moment at a {@linkplain VirtualThreadSwitchPoints switch point}, as the
 * operating system may, so that other threads run between its check and its act.
 *
 * <p>Only other threads may see such a thread's half-done work or find its locks taken. It
 * therefore {@linkplain #finish finishes} before the script, a check, a pause or a crash.
 */
final class VirtualThreadPreemption {
  /** A seed preempts at one switch point in so many. Rare switches let one thread get far ahead. */
  private static final int[] ONE_IN = {2, 4, 16};

  /** The longest delay spans the difference between two messages' latencies on a LAN. */
  private static final long[] MAX_DELAY_NANOS = {1, 100_000, 3_000_000};

  /** Leaves threads that never block to the check for busy loops. */
  private static final int MAX_FINISHING_TURNS = 100_000;

  private final VirtualThreads threads;
  private final Stepper stepper;
  private final World world;
  private final boolean enabled;
  private final RandomGenerator random;
  private final long salt;
  private final int oneIn;
  private final List<VirtualHostThread> suspended = new ArrayList<>();

  /** How often this turn has passed each site, since a loop or a helper needs a new decision. */
  private final Map<Integer, Integer> visits = new LinkedHashMap<>();

  private long countedTurn;
  private @Nullable VirtualHostThread yielding;
  private boolean disabled;
  private boolean unsettled;

  VirtualThreadPreemption(VirtualThreads threads, Stepper stepper, World world) {
    this.threads = threads;
    this.stepper = stepper;
    this.world = world;
    enabled = world.random().seed() % 2 == 0;
    random = world.random().stream("preemption", 0);
    salt = random.nextLong();
    oneIn = ONE_IN[random.nextInt(ONE_IN.length)];
  }

  boolean enabled() {
    return enabled;
  }

  /**
   * Decides by a hash instead of a random stream, so that code which runs once per JVM, such as a
   * class initializer, shifts no decision at another site.
   *
   * @param receiver the object about to be called, if the site may also call plain ones
   */
  void reached(VirtualHostThread thread, @Nullable Object receiver, int site) {
    if (!enabled || disabled || !thread.preemptible()) {
      return;
    }
    if (countedTurn != threads.turns()) {
      countedTurn = threads.turns();
      visits.clear();
    }
    long visit = visits.merge(site, 1, Integer::sum);
    long hash = mix(mix(salt + site + (visit << 32)) + world.nowNanos() + (thread.turnKey() << 20));
    if (Math.floorMod(hash, oneIn) != 0
        || (receiver != null && !VirtualThreadSwitchPoints.synchronizes(receiver))
        || !threads.children().isEmpty()
        || stepper.taskKilled()
        || VirtualJdk.applicationFrames().stream().anyMatch(VirtualThreadPreemption::isAtomic)) {
      return;
    }
    yielding = thread;
    thread.yieldTurn();
    yielding = null; // the JVM ignores the yield of a pinned thread
  }

  /** The finalizer of MurmurHash3. */
  private static long mix(long value) {
    value = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
    value = (value ^ (value >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return value ^ (value >>> 33);
  }

  private static boolean isAtomic(StackFrame frame) {
    return VirtualJdk.isInfrastructure(frame) || frame.getDeclaringClass() == InlineLoop.class;
  }

  /** Keeps a runnable thread out of its run queue, if it has just been preempted. */
  boolean suspend(VirtualHostThread thread) {
    if (!thread.equals(yielding)) {
      return false;
    }
    yielding = null;
    unsettled = true;
    suspended.add(thread);
    long limit = MAX_DELAY_NANOS[random.nextInt(MAX_DELAY_NANOS.length)];
    world.after(random.nextLong(limit), () -> resume(thread));
    return true;
  }

  private void resume(VirtualHostThread thread) {
    if (suspended.remove(thread)) {
      threads.resume(thread);
    }
  }

  /** Whether a preempted thread, or one that waited for its lock, has yet to continue. */
  boolean unsettled() {
    unsettled = unsettled && (!suspended.isEmpty() || threads.busyQueue() != null);
    return unsettled;
  }

  /** Runs the {@link #unsettled} threads until they block or end. */
  void finish() {
    if (unsettled) {
      without(() -> {
        for (int turn = 0; turn < MAX_FINISHING_TURNS && unsettled(); turn++) {
          var next = suspended.isEmpty() ? threads.busyQueue() : suspended;
          threads.resume(Objects.requireNonNull(next).removeFirst());
        }
      });
    }
  }

  void without(Runnable code) {
    boolean before = disabled;
    disabled = true;
    try {
      code.run();
    } finally {
      disabled = before;
    }
  }
}
