package io.weft.linux.ffi;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** The kernel's clock status. */
public final class Clocks {
  private static final MethodHandle ADJTIMEX =
      Downcall.handle("adjtimex", FunctionDescriptor.of(JAVA_INT, ADDRESS));

  /** Enough for struct timex ({@code linux/timex.h}). */
  private static final long TIMEX_BYTES = 256;

  private static final int TIME_ERROR = 5;

  private Clocks() {}

  /** Whether a service such as chrony synchronizes the clock, per adjtimex(2). True if unknown. */
  public static boolean isSynchronised() {
    return Downcall.call((state, memory) -> {
      MemorySegment nothingToChange = memory.allocate(TIMEX_BYTES, 8);
      return (int) ADJTIMEX.invokeExact(state, nothingToChange);
    })
        != TIME_ERROR;
  }
}
