package io.weft.simulator.fleet.run;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the work of the hosts' cores. {@link MeteringLoader} inserts the calls to this class. A
 * step is one method call or one loop iteration. The JDK is not instrumented, so a copy made inside
 * it shows only as allocated bytes.
 */
public final class WorkMeter {
  /** The key under which {@link #measure} reports allocation. */
  public static final String BYTES = "allocated bytes";

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final List<String> methods = new ArrayList<>();
  private static final long[] steps = new long[1 << 17];
  private static boolean measuring;
  private static boolean inCore;
  private static long bytes;

  private WorkMeter() {}

  static int register(String method) {
    methods.add(method);
    return methods.size() - 1;
  }

  public static void step(int method) {
    if (inCore) {
      steps[method]++;
    }
  }

  /** Marks a switch between a core and the simulator, and returns the previous side. */
  public static boolean enter(boolean core) {
    boolean previous = inCore;
    if (measuring && core != previous) {
      bytes += (core ? -1 : 1) * THREADS.getCurrentThreadAllocatedBytes();
      inCore = core;
    }
    return previous;
  }

  /** Returns the steps of each method and the allocated bytes, divided by {@code units}. */
  public static Map<String, Double> measure(double units, Runnable period) {
    Arrays.fill(steps, 0);
    bytes = 0;
    measuring = true;
    try {
      period.run();
    } finally {
      enter(false);
      measuring = false;
    }
    Map<String, Double> work = new TreeMap<>(Map.of(BYTES, bytes / units));
    for (int i = 0; i < methods.size(); i++) {
      if (steps[i] > 0) {
        work.merge(methods.get(i), steps[i] / units, Double::sum);
      }
    }
    return work;
  }
}
