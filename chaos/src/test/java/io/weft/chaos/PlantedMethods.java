package io.weft.chaos;

import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.VxlanSpec;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** What agents with a planted fault run in place of their own methods. */
public final class PlantedMethods {
  private static final int STARTING_SECONDS = 40;

  private PlantedMethods() {}

  /** Agents that start side by side may suspect each other: the lab must come up all the same. */
  public static boolean hasStarted() {
    Instant start = ProcessHandle.current().info().startInstant().orElseThrow();
    return start.plusSeconds(STARTING_SECONDS).isBefore(Instant.now());
  }

  /** Of a tunnel's inbound associations only the newest. */
  public static <T> List<T> copyOf(Collection<T> all) {
    return all.stream().skip(Math.max(0, all.size() - 1)).toList();
  }

  /** In the host's namespace, where nothing keeps its frames from the wire (decision 0003). */
  public static void createInside(Kernel host, VxlanSpec spec) {
    host.createVxlan(spec);
  }
}
