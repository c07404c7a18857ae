package io.weft.chaos;

import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.VxlanSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** What agents with a planted fault run in place of their own methods. */
public final class PlantedMethods {
  static final String RUN_VARIABLE = "PLANTED_RUN_DIR";

  private PlantedMethods() {}

  /** Whether the cluster has formed. Agents that start together may suspect each other. */
  public static boolean hasStarted() {
    return Files.exists(Path.of(System.getenv(RUN_VARIABLE), "part-1"));
  }

  /** Of a tunnel's inbound associations only the newest. */
  public static <T> List<T> copyOf(Collection<T> all) {
    return all.stream().skip(Math.max(0, all.size() - 1)).toList();
  }

  /** The words of a firewall's rule, which leaves to the chain's policy what it should accept. */
  public static List<Object> of(Object... words) {
    return Stream.of(words).map(word -> word.equals("ACCEPT") ? "RETURN" : word).toList();
  }

  /** Is called beside that, and stays as it is. */
  public static List<Object> of(Object only) {
    return List.of(only);
  }

  /** Leaves the list of stock reject rules unchanged. */
  public static List<Object> of(Object first, Object second) {
    return List.of(first, second);
  }

  /** Leaves the path of the bridge sysctls unchanged. */
  public static Path of(String first, String... more) {
    return Path.of(first, more);
  }

  /**
   * In the host's namespace, where nothing keeps its frames from the wire (design/data-plane.md).
   */
  public static void create(Kernel host, VxlanSpec spec) {
    host.createVxlan(spec);
  }
}
