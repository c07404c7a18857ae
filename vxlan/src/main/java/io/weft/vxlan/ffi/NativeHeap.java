package io.weft.vxlan.ffi;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;

/** The C library's heap, in which the JVM's compilers work (docs/internals/runtime.md). */
public final class NativeHeap {
  /** From malloc.h. */
  private static final int M_TRIM_THRESHOLD = -1;

  private static final int M_MMAP_THRESHOLD = -3;

  /** Where glibc has both thresholds at the start of a process. */
  private static final int THRESHOLD_BYTES = 128 << 10;

  private NativeHeap() {}

  /**
   * mallopt(3), for the whole process: what is freed at the end of an arena goes back to the
   * system. Left alone, glibc raises its thresholds with each large block that is freed, until
   * every arena may keep 64 MiB there, which malloc_trim(3) takes from none but the first. Nothing
   * happens with a C library that has no such call.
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
