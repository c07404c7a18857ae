package io.weft.linux.ffi;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** Level-triggered epoll(7) for input. One thread waits; any may add and remove descriptors. */
public final class Epoll implements AutoCloseable {
  private static final MethodHandle CREATE =
      Downcall.handle("epoll_create1", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final MethodHandle CONTROL =
      Downcall.handle(
          "epoll_ctl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ValueLayout.ADDRESS));
  private static final MethodHandle WAIT =
      Downcall.handle(
          "epoll_wait", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT));

  private static final int ADD = 1;
  private static final int DELETE = 2;
  private static final int MAX_EVENTS = 8;

  /** {@code struct epoll_event} is packed on x86-64 only. */
  private static final int DATA_AT = "amd64".equals(System.getProperty("os.arch")) ? 4 : 8;

  private static final int EVENT_BYTES = DATA_AT + Long.BYTES;

  private final NativeBuffer events = new NativeBuffer(MAX_EVENTS * EVENT_BYTES);
  private final int epoll =
      Downcall.checked(
          "epoll_create1",
          Downcall.call((state, _) -> (int) CREATE.invokeExact(state, Descriptors.O_CLOEXEC)));

  /** Watches a descriptor, whose events will carry this key. */
  public void add(int fd, int key) {
    Downcall.checked("epoll_ctl", control(ADD, fd, key));
  }

  /** Stops watching a descriptor, if it is watched. */
  public void remove(int fd) {
    int _ = control(DELETE, fd, 0);
  }

  private int control(int operation, int fd, int key) {
    NativeBuffer event = new NativeBuffer(EVENT_BYTES);
    event.putHost32(0, Descriptors.POLLIN);
    event.putHost32(DATA_AT, key);
    return Downcall.call(
        (state, _) -> (int) CONTROL.invokeExact(state, epoll, operation, fd, event.segment()));
  }

  /** Returns the number of events, or -errno. A timeout of -1 waits indefinitely. */
  public int await(int timeoutMillis) {
    MemorySegment state = Downcall.state();
    try {
      return (int)
          Downcall.outcome(
              state,
              (int) WAIT.invokeExact(state, epoll, events.address(), MAX_EVENTS, timeoutMillis));
    } catch (Throwable t) {
      throw Downcall.broken(t);
    }
  }

  /** The key of an event of the last {@link #await}. */
  public int key(int event) {
    return events.host32(event * EVENT_BYTES + DATA_AT);
  }

  @Override
  public void close() {
    Descriptors.close(epoll);
  }
}
