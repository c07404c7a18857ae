package io.weft.simulator.application;

import static io.weft.simulator.application.VirtualPools.COMMON_POOL;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/** Runs a {@link JdkCall} of the simulation's thread in virtual time, or fails the run. */
final class VirtualJdk {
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
      case USE_SOCKET,
          OPEN_FILE,
          OPEN_RANDOM_ACCESS,
          CHANGE_FILE,
          COPY_FILE,
          WRITE_FILE,
          MAP_FILE,
          CREATE_TEMP_FILE,
          START_PROCESS -> {
        stepper.escapes().checkIo(call, values);
        yield false;
      }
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
      case DELAYED_EXECUTE ->
          schedule((long) values[2], () -> ((Executor) values[3]).execute((Runnable) values[1]));
      case FORK_JOIN_EXECUTE ->
          (process != null || (COMMON_POOL.equals(values[0]) && !realWork.started()))
              && values[1] instanceof Runnable task
              && pools.execute(values[0], task);
      case FORK_JOIN_SUBMIT -> process == null ? useRealThread(values[0]) : pools.submit(values);
      case SCHEDULE, SCHEDULE_AT_FIXED_RATE ->
          process != null && pools.schedule(process, values, call != JdkCall.SCHEDULE);
      case AWAIT_TERMINATION -> {
        long timeoutNanos = values.length > 1 ? nanos(values, 1) : 0;
        Object pool = values[0];
        values[0] = false;
        yield stepper.onHostThread() && !pools.awaitTermination(pool, timeoutNanos);
      }
      case SHUTDOWN, SHUTDOWN_NOW -> {
        if (!hasOwnThreads(values[0])) {
          pools.shutDown(values[0], call == JdkCall.SHUTDOWN_NOW);
        }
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
      // How many workers a fork-join pool starts depends on a race.
      case START_THREAD -> !RealWork.isForkJoinWorker(values[0]) && useRealThread(values[0]);
      case CREATE_POOL -> {
        stepper.hostThreads().executorCreated(values[0]);
        yield false;
      }
      case POOL_EXECUTE -> values[1] instanceof Runnable task && execute(values[0], task);
      case FORK -> process == null ? useRealThread(COMMON_POOL) : pools.fork(values[0]);
      case USE_TIMER -> !hasOwnThreads(values[0]) && useRealThread(values[0]);
      case WAIT, PARK -> waits.park(call, values);
      default -> throw new IllegalArgumentException(call.name());
    };
  }

  /** Whether a host of this run created the pool or timer, so that its threads are simulated. */
  private boolean hasOwnThreads(Object pool) {
    return !(pool instanceof ScheduledExecutorService)
        && stepper.hostThreads().creator(pool) != null;
  }

  private boolean execute(Object pool, Runnable task) {
    VirtualProcess process = stepper.current();
    VirtualProcess owner = stepper.hostThreads().creator(pool);
    if (process != null) {
      return !process.equals(owner) && pools.executeInShared(process, (ExecutorService) pool, task);
    }
    if (owner == null) {
      return useRealThread(pool);
    }
    stepper.callAs(owner, () -> ((Executor) pool).execute(task));
    return true;
  }

  /** Lets the JDK give work to a real thread, which only the script may do. */
  private boolean useRealThread(Object worker) {
    if (stepper.current() == null) {
      pools.runReady(); // see VirtualPools.add
      realWork.add(worker);
    } else {
      String unsupported = stepper.hostThreads().unsupported();
      stepper
          .escapes()
          .report(
              unsupported == null
                  ? "a host uses a timer that runs in real time: create it in the application"
                  : "a host uses a real thread, because " + unsupported);
    }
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
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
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
