package io.weft.simulator.application;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jspecify.annotations.Nullable;

/**
 * The private parts of the JDK's virtual threads, which have no public API for a custom scheduler.
 * The constructor throws on a JDK that lacks any of them, or refuses to replace a scheduler.
 */
final class VirtualThreadInternals {
  final Class<?> type = Class.forName("java.lang.VirtualThread");
  final Class<?> executorType = Class.forName("java.util.concurrent.ThreadPerTaskExecutor");
  final Field scheduler;
  private final Object unsafe;
  private final Method putReference;
  private final Object schedulerOffset;
  private final Field factory;
  private final Field inheritedLocals;
  private final Field defaultScheduler;
  private final Field continuation;
  private final Field onWaitingList;
  private final int waiting;
  private final int blocked;
  private final int unblocked;
  private final Method compareAndSetState;
  private final Method container;
  private final Method removeFromContainer;
  private final Method pin;
  private final Method unpin;
  private final Method lockOwner;
  private final Method snapshot;
  private final Field blocker;
  private final Method blockerType;
  private final Method blockerObject;
  private final Method ownedMonitorsAt;
  private final Method snapshotFrames;

  /** The monitors that a thread holds, and the one that it waits to enter or to be notified on. */
  record Monitors(List<Object> held, @Nullable Object wanted) {
    @SuppressWarnings("ReferenceEquality")
    boolean holds(Object monitor) {
      return !wants(monitor) && held.stream().anyMatch(each -> each == monitor);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean wants(Object monitor) {
      return monitor == wanted;
    }
  }

  VirtualThreadInternals() throws ReflectiveOperationException {
    Set<Module> self = Set.of(getClass().getModule());
    ByteBuddyAgent.install()
        .redefineModule(
            type.getModule(),
            Set.of(),
            Map.of(),
            Map.of(
                "java.lang",
                self,
                "jdk.internal.misc",
                self,
                "jdk.internal.vm",
                self,
                "java.util.concurrent",
                self,
                "java.util.concurrent.locks",
                self),
            Set.of(),
            Map.of());
    scheduler = field("scheduler");
    // The field is final. From JDK 26, reflection may not write it without a JVM flag (JEP 500).
    Class<?> unsafeType = Class.forName("jdk.internal.misc.Unsafe");
    unsafe = unsafeType.getMethod("getUnsafe").invoke(null);
    putReference = unsafeType.getMethod("putReference", Object.class, long.class, Object.class);
    schedulerOffset =
        unsafeType.getMethod("objectFieldOffset", Field.class).invoke(unsafe, scheduler);
    factory = open(executorType.getDeclaredField("factory"));
    inheritedLocals = open(Thread.class.getDeclaredField("inheritableThreadLocals"));
    defaultScheduler = field("DEFAULT_SCHEDULER");
    continuation = field("runContinuation");
    onWaitingList = field("onWaitingList");
    waiting = field("WAIT").getInt(null);
    blocked = field("BLOCKED").getInt(null);
    unblocked = field("UNBLOCKED").getInt(null);
    compareAndSetState = open(type.getDeclaredMethod("compareAndSetState", int.class, int.class));
    container = open(Thread.class.getDeclaredMethod("threadContainer"));
    removeFromContainer = vm("ThreadContainer", "remove", Thread.class);
    pin = vm("Continuation", "pin");
    unpin = vm("Continuation", "unpin");
    lockOwner =
        open(AbstractOwnableSynchronizer.class.getDeclaredMethod("getExclusiveOwnerThread"));
    snapshot = vm("ThreadSnapshot", "of", Thread.class);
    blocker = open(snapshot.getDeclaringClass().getDeclaredField("blocker"));
    blockerType = open(blocker.getType().getDeclaredMethod("type"));
    blockerObject = open(blocker.getType().getDeclaredMethod("obj"));
    ownedMonitorsAt = vm("ThreadSnapshot", "ownedMonitorsAt", int.class);
    snapshotFrames = vm("ThreadSnapshot", "stackTrace");
    setScheduler(Thread.ofVirtual().unstarted(() -> {}), Runnable::run);
  }

  private Field field(String name) throws NoSuchFieldException {
    return open(type.getDeclaredField(name));
  }

  private static Method vm(String owner, String name, Class<?>... parameters)
      throws ReflectiveOperationException {
    return open(Class.forName("jdk.internal.vm." + owner).getDeclaredMethod(name, parameters));
  }

  private static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }

  Object scheduler(Thread thread) {
    return read(scheduler, thread);
  }

  /** The thread factory of a thread-per-task executor. */
  Object factory(Object executor) {
    return read(factory, executor);
  }

  /** Sets the scheduler of an unstarted thread; null for the JDK's own. */
  void setScheduler(Thread thread, @Nullable Executor executor) {
    Object value = executor == null ? read(defaultScheduler, null) : executor;
    call(putReference, unsafe, type.cast(thread), schedulerOffset, scheduler.getType().cast(value));
  }

  void copyInheritedLocals(Thread from, Thread to) {
    try {
      inheritedLocals.set(to, inheritedLocals.get(from));
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot write " + inheritedLocals, e);
    }
  }

  /** Runs a runnable thread on the caller's platform thread until it blocks or ends. */
  void run(Thread thread) {
    ((Runnable) read(continuation, thread)).run();
  }

  /** Whether the JVM has woken the thread for a monitor, and the JDK has yet to learn of it. */
  boolean onWaitingList(Thread thread) {
    return (boolean) read(onWaitingList, thread);
  }

  /** Makes the thread runnable if it waits to enter a monitor. */
  boolean unblock(Thread thread) {
    return Objects.equals(call(compareAndSetState, thread, blocked, unblocked), true);
  }

  /** Makes the thread runnable if it is in an untimed {@code Object.wait}. */
  boolean endWait(Thread thread) {
    return Objects.equals(call(compareAndSetState, thread, waiting, unblocked), true);
  }

  /** Removes the JDK's reference to a thread that will never end. */
  void forget(Thread thread) {
    call(removeFromContainer, call(container, thread), thread);
  }

  /** While the current thread is pinned, its waits block the carrier in real time. */
  void pin(boolean on) {
    call(on ? pin : unpin, null);
  }

  @Nullable Thread owner(AbstractOwnableSynchronizer lock) {
    return (Thread) call(lockOwner, lock);
  }

  Monitors monitors(Thread thread) {
    Object state = call(snapshot, null, thread);
    if (state == null) {
      return new Monitors(List.of(), null);
    }
    Object[] frames = (Object[]) Objects.requireNonNull(call(snapshotFrames, state));
    List<Object> held =
        IntStream.range(0, frames.length)
            .boxed()
            .<Object>flatMap(depth -> (Stream<?>) call(ownedMonitorsAt, state, depth))
            .toList();
    Object cause = read(blocker, state);
    boolean onMonitor =
        cause != null && String.valueOf(call(blockerType, cause)).startsWith("WAITING");
    return new Monitors(held, onMonitor ? call(blockerObject, cause) : null);
  }

  private static Object read(Field field, @Nullable Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot read " + field, e);
    }
  }

  private static @Nullable Object call(Method method, @Nullable Object target, Object... values) {
    try {
      return method.invoke(target, values);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new LinkageError("cannot call " + method, e);
    }
  }
}
