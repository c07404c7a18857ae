package io.weft.linux.ffi;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/**
 * Creates and invokes libc downcall handles that capture errno.
 *
 * <p>Per-packet calls invoke their handles directly, because {@link #call} allocates a lambda.
 */
@SuppressWarnings("restricted")
final class Downcall {
  private static final Linker LINKER = Linker.nativeLinker();
  private static final Linker.Option ERRNO = Linker.Option.captureCallState("errno");
  private static final VarHandle ERRNO_FIELD =
      Linker.Option.captureStateLayout().varHandle(PathElement.groupElement("errno"));

  private static final ThreadLocal<MemorySegment> STATE =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(Linker.Option.captureStateLayout()));

  private static final MethodHandle STRERROR =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));

  private static final long LONGEST_ERROR_TEXT_BYTES = 256;

  private Downcall() {}

  /** Receives the call state buffer, and an arena that is freed after the call. */
  interface Body {
    int run(MemorySegment state, Arena memory) throws Throwable;
  }

  static boolean exists(String name) {
    return LINKER.defaultLookup().find(name).isPresent();
  }

  static MethodHandle handle(String name, FunctionDescriptor shape) {
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), shape, ERRNO);
  }

  static MethodHandle variadic(String name, FunctionDescriptor shape, int fixedArguments) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        shape,
        ERRNO,
        Linker.Option.firstVariadicArg(fixedArguments));
  }

  /** This thread's call state buffer. */
  static MemorySegment state() {
    return STATE.get();
  }

  /** Returns the result, or -errno. */
  static long outcome(MemorySegment state, long result) {
    return result < 0 ? -(int) ERRNO_FIELD.get(state, 0L) : result;
  }

  /** Returns the call's result, or -errno. */
  static int call(Body body) {
    MemorySegment state = STATE.get();
    try (Arena memory = Arena.ofConfined()) {
      return (int) outcome(state, body.run(state, memory));
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /** Throws if the outcome is -errno. */
  static int checked(String name, int outcome) {
    return (int) checked(name, (long) outcome);
  }

  static long checked(String name, long outcome) {
    if (outcome < 0) {
      throw new LibcException(name, (int) -outcome);
    }
    return outcome;
  }

  /**
   * Wraps an exception from a downcall. Downcall handles do not throw, so this indicates a bug in
   * this package.
   */
  static AssertionError broken(Throwable cause) {
    return new AssertionError("a downcall failed outside the call", cause);
  }

  static String errorText(int errno) {
    try {
      MemorySegment text = (MemorySegment) STRERROR.invokeExact(errno);
      return text.reinterpret(LONGEST_ERROR_TEXT_BYTES).getString(0);
    } catch (Throwable t) {
      throw broken(t);
    }
  }
}
