package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change must cost each host about the same in a small cluster as in a large one. */
@Tag("slow")
class WorkPerChangeTest {
  private static final int SMALL = Integer.getInteger("weft.work.hosts", 50);
  private static final int LARGE = 4 * SMALL;

  /**
   * A scan grows fourfold. Gossip repeats an update log n times, and each repetition searches trees
   * of depth log n, which together stay below this factor.
   */
  private static final double MAX_GROWTH = 2;

  /**
   * One scan per change adds a step per added host. The limit is below that, but leaves room for
   * anti-entropy, which lists the members of a hash bucket that differs.
   */
  private static final double NOISE_STEPS = (LARGE - SMALL) * 0.8;

  /**
   * Stricter than INV-LOAD-2, to catch a load that grows with the cluster. If every cut-off host
   * dials the voters, their peak at 200 hosts is still only 2.8 times the mean.
   */
  private static final double LARGE_HEAL_RATIO = 2.25;

  private static Map<String, Map<String, Double>> small;
  private static Map<String, Map<String, Double>> large;

  @BeforeAll
  static void measure() throws ReflectiveOperationException {
    Class<?> trial = new MeteringLoader().loadClass(WorkTrial.class.getName());
    small = run(trial, SMALL);
    large = run(trial, LARGE);
  }

  @SuppressWarnings("unchecked") // a WorkTrial of another class loader
  private static Map<String, Map<String, Double>> run(Class<?> trial, int hosts)
      throws ReflectiveOperationException {
    Object instance = trial.getConstructor(int.class).newInstance(hosts);
    return ((Supplier<Map<String, Map<String, Double>>>) instance).get();
  }

  @ParameterizedTest
  @ValueSource(strings = {"probe", "endpoint change", "rekey", "join"})
  void workPerHostDoesNotGrowWithTheCluster(String change) {
    Map<String, Double> before = small.get(change);
    Map<String, Double> after = large.get(change);
    List<String> grown =
        after.keySet().stream()
            .filter(m -> grew(before.getOrDefault(m, 0.0), after.get(m)))
            .sorted(Comparator.comparingDouble(m -> -after.get(m)))
            .map(
                m -> "%n  %s: %.0f -> %.0f".formatted(m, before.getOrDefault(m, 0.0), after.get(m)))
            .toList();
    String report =
        "%s, per host at %d -> %d hosts: %.0f -> %.0f steps, %.0f -> %.0f bytes%s"
            .formatted(
                change,
                SMALL,
                LARGE,
                steps(before),
                steps(after),
                before.get(WorkMeter.BYTES),
                after.get(WorkMeter.BYTES),
                String.join("", grown));
    System.out.println(report);
    assertThat(grown).withFailMessage(report).isEmpty();
    assertThat(after.getOrDefault(MeteringLoader.STATE_HASH, 0.0))
        .as("hashes per change")
        .isLessThan(1);
    assertThat(steps(after)).as(report).isPositive().isLessThan(MAX_GROWTH * steps(before));
  }

  /** INV-LOAD-2. It shares these clusters, because forming them takes most of the time. */
  @Test
  void noHostDoesMuchMoreThanTheMeanInAHeal() {
    assertThat(ScaleRun.unevenLoad(small.get("heal"), ScaleRun.MAX_HEAL_RATIO))
        .as("%d hosts", SMALL)
        .isEmpty();
    assertThat(ScaleRun.unevenLoad(large.get("heal"), LARGE_HEAL_RATIO))
        .as("%d hosts", LARGE)
        .isEmpty();
  }

  private static boolean grew(double before, double after) {
    return after > MAX_GROWTH * before && after - before > NOISE_STEPS;
  }

  private static double steps(Map<String, Double> work) {
    return work.values().stream().mapToDouble(Double::doubleValue).sum()
        - work.get(WorkMeter.BYTES);
  }
}
