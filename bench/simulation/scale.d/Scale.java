import io.weft.simulator.fleet.run.ScaleRun;
import io.weft.simulator.fleet.run.ScaleRun.Phase;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import tools.jackson.databind.ObjectMapper;

/**
 * Runs one size for {@code bench/simulation/scale}. Saves the results after every phase, so that an
 * interrupted run keeps them.
 *
 * <p>Arguments: HOSTS HOSTS_PER_NETWORK SEED LAST_PHASE RESULT_FILE [HISTOGRAM_FILE]
 */
public final class Scale {
  private static final long PROGRESS_SECONDS = 10;
  private static long reportedSeconds;

  public static void main(String[] args) throws Exception {
    int hosts = Integer.parseInt(args[0]);
    int perNetwork = Integer.parseInt(args[1]);
    long seed = Long.parseLong(args[2]);
    ScaleRun run = new ScaleRun(hosts, perNetwork, seed, Scale::progress);
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("hosts", hosts);
    result.put("networks", Math.ceilDiv(hosts, perNetwork));
    result.put("seed", seed);
    for (Phase phase : Phase.values()) {
      String name = phase.name().toLowerCase(Locale.ROOT);
      Map<String, Double> figures = run.run(phase);
      figures.put("cpu-seconds-since-start", cpuSeconds());
      if (phase == Phase.IDLE || phase == Phase.HEAL) {
        System.gc();
        figures.put("live-heap-mb", heapMegabytes());
      }
      if (phase == Phase.IDLE && args.length > 5) {
        Files.writeString(Path.of(args[5]), histogram());
      }
      figures.replaceAll((_, value) -> Math.round(value * 100) / 100.0);
      System.err.println(name + ": " + figures);
      if (phase != Phase.FORM) {
        run.attribution().forEach(line -> System.err.println("    " + line));
        result.put(name + "-attribution", run.attribution());
      }
      if (!run.damage().isEmpty()) {
        result.put("damage", run.damage().toString());
      }
      boolean failed = !run.violations().isEmpty();
      result.put(failed ? "failed" : name, failed ? name + ": " + run.violations() : figures);
      String json = new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(result);
      Files.writeString(Path.of(args[4]), json + "\n");
      if (failed) {
        run.violations().forEach(System.err::println);
        System.exit(1);
      }
      if (name.equals(args[3])) {
        break;
      }
    }
    run.damage().forEach(System.err::println);
    System.exit(run.damage().isEmpty() ? 0 : 1);
  }

  private static void progress(long nanos) {
    long seconds = nanos / 1_000_000_000L;
    if (seconds >= reportedSeconds + PROGRESS_SECONDS) {
      reportedSeconds = seconds;
      System.err.printf(
          "  %d virtual s, %.0f CPU s, %.0f MB%n", seconds, cpuSeconds(), heapMegabytes());
    }
  }

  private static double cpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
  }

  private static double heapMegabytes() {
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1e6;
  }

  private static String histogram() throws JMException {
    return (String)
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {new String[0]},
                new String[] {String[].class.getName()});
  }
}
