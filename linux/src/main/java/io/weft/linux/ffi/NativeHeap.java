package io.weft.linux.ffi;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;

/** Tunes the malloc heap, which the JIT compilers use (design/runtime.md). */
public final class NativeHeap {
  /** From malloc.h. */
  private static final int M_TRIM_THRESHOLD = -1;

  private static final int M_MMAP_THRESHOLD = -3;

  /** The initial value of both thresholds in glibc. */
  private static final int THRESHOLD_BYTES = 128 << 10;

  private NativeHeap() {}

  /**
   * Pins the process's mallopt(3) thresholds, so that freed memory returns to the system. Otherwise
   * glibc raises them until each arena can retain 64 MiB, and malloc_trim(3) trims only the main
   * arena's top. Does nothing if the C library lacks mallopt.
   */
  public static void keepLittle() {
    if (!Downcall.exists("mallopt")) {
      return;
    }
    MethodHandle mallopt =
        Downcall.handle("mallopt", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    for (int threshold : new int[] {M_TRIM_THRESHOLD, M_MMAP_THRESHOLD}) {
      int _ =
          Downcall.call(
              (state, memory) -> (int) mallopt.invokeExact(state, threshold, THRESHOLD_BYTES));
    }
  }
}
