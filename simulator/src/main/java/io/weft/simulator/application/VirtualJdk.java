package io.weft.simulator.application;

import static io.weft.simulator.application.VirtualPools.COMMON_POOL;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link JdkCall} of the simulation's thread in virtual time, warns of it, or fails the run.
 */
final class VirtualJdk {

  private static final String POOL =
      "a thread pool or parallel stream runs outside the simulation: use the host's scheduler()";

  /** Code whose threads and waits are not part of the service's behavior. */
  static final List<String> INFRASTRUCTURE =
      List.of(
          "java.io.PrintStream",
          "java.lang.ClassLoader",
          "java.lang.ref.",
          "java.nio.Bits",
          "java.util.logging.",
          "sun.security.",
          "ch.qos.logback.",
          "org.apache.log4j.",
          "org.apache.logging.",
          "org.jboss.logmanager.",
          "org.tinylog.",
          "org.apache.maven.surefire.",
          "org.gradle.",
          "org.mockito.internal.creation.bytebuddy.TypeCaching",
          "io.atomix.",
          "io.weft.overlay.");

  private final Stepper stepper;
  private final VirtualSources sources;
  private final RealWork realWork;
  private final VirtualPools pools;
  private final VirtualWaits waits;

  VirtualJdk(Stepper stepper) {
    this.stepper = stepper;
    sources = new VirtualSources(stepper);
    realWork = new RealWork(stepper);
    pools = new VirtualPools(stepper, realWork);
    waits = new VirtualWaits(stepper, pools, realWork);
  }

  /** Returns true if the JDK's own code must be skipped. {@link JdkHooks} describes the values. */
  boolean intercept(JdkCall call, Object[] values) {
    return switch (call) {
      case NANO_TIME, CURRENT_TIME_MILLIS, CURRENT_INSTANT -> sources.readClock(call, values);
      case SET_SEED,
          CREATE_UNSEEDED,
          RANDOM_BITS,
          RANDOM_GAUSSIAN,
          RANDOM_BYTES,
          RANDOM_DOUBLE,
          RANDOM_LONG,
          SECURE_BYTES,
          SECURE_SEED ->
          sources.generate(call, values);
      case POLL -> {
        stepper.countPoll();
        yield false;
      }
      default -> !harmless(call, values) && !calledByInfrastructure() && redirect(call, values);
    };
  }

  private boolean redirect(JdkCall call, Object[] values) {
    VirtualProcess process = stepper.current();
    return switch (call) {
      case OR_TIMEOUT ->
          schedule(
              nanos(values, 1), () -> future(values).completeExceptionally(new TimeoutException()));
      case COMPLETE_ON_TIMEOUT ->
          schedule(nanos(values, 2), () -> future(values).complete(values[1]));
      case DELAYED_EXECUTE -> delay((Runnable) values[1], (long) values[2], (Executor) values[3]);
      case FORK_JOIN_EXECUTE ->
          (process != null || (COMMON_POOL.equals(values[0]) && !realWork.started()))
              && values[1] instanceof Runnable task
              && pools.execute(values[0], task);
      case FORK_JOIN_SUBMIT ->
          process == null ? useRealThread(values[0], POOL) : pools.submit(values);
      case SCHEDULE, SCHEDULE_AT_FIXED_RATE ->
          process != null && pools.schedule(process, values, call != JdkCall.SCHEDULE);
      case AWAIT_TERMINATION -> {
        long timeoutNanos = values.length > 1 ? nanos(values, 1) : 0;
        Object pool = values[0];
        values[0] = false;
        yield stepper.onHostThread() && !pools.awaitTermination(pool, timeoutNanos);
      }
      case SHUTDOWN, SHUTDOWN_NOW -> {
        pools.shutDown(values[0], call == JdkCall.SHUTDOWN_NOW);
        yield false;
      }
      case JOIN -> {
        waits.await(future(values)::isDone, VirtualWaits.FOREVER);
        yield false;
      }
      case TIMED_GET -> {
        if (!waits.await(future(values)::isDone, (long) values[1])) {
          throwUnchecked(new TimeoutException()); // get() declares it
        }
        yield false;
      }
      case SLEEP -> waits.sleep((long) values[1]);
      case STAGE_FAILED -> {
        stepper.fail((Throwable) values[1]);
        yield false;
      }
      case START_THREAD -> {
        if (RealWork.isForkJoinWorker(values[0])) {
          yield false; // its pool was reported, and how many workers that starts depends on a race
        }
        if (process != null) {
          stepper.threads().threadCreated();
        }
        yield useRealThread(
            values[0],
            "this thread runs outside the simulation: use a virtual thread or the host's scheduler()");
      }
      case USE_POOL -> useRealThread(values[0] instanceof Executor ? values[0] : COMMON_POOL, POOL);
      case USE_TIMER ->
          useRealThread(values[0], "this timer runs in real time: use the host's scheduler()");
      case WAIT, PARK -> waits.park(call, values);
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  /** Lets the JDK give work to a real thread. Only the script may do so without a warning. */
  private boolean useRealThread(Object worker, String warning) {
    if (stepper.current() != null) {
      stepper.warnings().add(warning);
    }
    pools.runReady(); // see VirtualPools.add
    realWork.add(worker);
    return false;
  }

  private static boolean harmless(JdkCall call, Object[] values) {
    return (call == JdkCall.STAGE_FAILED && !(values[1] instanceof AssertionError))
        || (call == JdkCall.PARK && values.length > 1 && contendedLock(values[1]));
  }

  /**
   * Whether the thread waits for a lock that another thread, such as a parallel test, holds and
   * will release.
   */
  private static boolean contendedLock(@Nullable Object blocker) {
    if (blocker == null) {
      return false;
    }
    Class<?> lock = blocker.getClass().getNestHost();
    return lock == ReentrantLock.class
        || lock == StampedLock.class
        || (lock == ReentrantReadWriteLock.class && !holdsReadLock(blocker));
  }

  /**
   * Whether this thread holds the read lock, in which case waiting for the write lock is a
   * deadlock.
   */
  static boolean holdsReadLock(Object sync) {
    try {
      Method holds = sync.getClass().getSuperclass().getDeclaredMethod("getReadHoldCount");
      holds.setAccessible(true); // JdkHooks opened the package
      return (int) holds.invoke(sync) > 0;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot inspect a ReentrantReadWriteLock", e);
    }
  }

  static boolean calledByInfrastructure() {
    return applicationFrames().stream().anyMatch(VirtualJdk::isInfrastructure);
  }

  /** The stack of the running task, thread or script. */
  static List<StackFrame> applicationFrames() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .takeWhile(frame -> !frame.getClassName().equals(Stepper.class.getName()))
                    .toList());
  }

  static boolean isInfrastructure(StackFrame frame) {
    String type = frame.getClassName();
    String method = frame.getMethodName();
    return method.equals("<clinit>") // runs once per JVM, so it must not become part of one run
        // Releasing a lock may wake a virtual thread, which submits it to the JDK's pool.
        || (type.equals("java.lang.VirtualThread") && !method.matches("start|run|park|\\w+Nanos"))
        || startsWithAny(type, INFRASTRUCTURE);
  }

  static boolean startsWithAny(String name, List<String> prefixes) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  private boolean delay(Runnable task, long delayNanos, Executor executor) {
    // If the executor turns out to be real, the caller's line is no longer on the stack.
    Throwable origin = new Throwable();
    return schedule(delayNanos, () -> stepper.onBehalfOf(origin, () -> executor.execute(task)));
  }

  private boolean schedule(long delayNanos, Runnable task) {
    stepper.schedule(delayNanos, task);
    return true;
  }

  private static long nanos(Object[] values, int index) {
    return ((TimeUnit) values[index + 1]).toNanos((long) values[index]);
  }

  @SuppressWarnings("unchecked")
  private static CompletableFuture<Object> future(Object[] values) {
    return (CompletableFuture<Object>) values[0];
  }

  @SuppressWarnings("unchecked")
  static <E extends Exception> void throwUnchecked(Exception error) throws E {
    throw (E) error;
  }
}
