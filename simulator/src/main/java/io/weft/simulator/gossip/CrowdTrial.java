package io.weft.simulator.gossip;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.MemberState;
import io.weft.simulator.network.NetworkProfile;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Measures failure detection in a large, converged cluster, after crashes, a partition or both. */
public final class CrowdTrial implements CrowdObserver {
  /** The fault begins after a few probe intervals. */
  public static final long STRIKES_NANOS = 10_000_000_000L;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000L;
  private static final int UNKNOWN = Integer.MAX_VALUE;
  private static final double LOSS = 0.01;

  /**
   * A trial's parameters.
   *
   * @param killed the number of highest-numbered hosts that crash
   * @param cut the number of lowest-numbered hosts that are partitioned off
   * @param cutNanos the partition's duration; at most {@code nanos}
   * @param nanos the run time after the fault begins
   */
  public record Plan(long seed, int hosts, int killed, int cut, long cutNanos, long nanos) {
    int living() {
      return hosts - killed;
    }
  }

  /**
   * A trial's result. Times are milliseconds since the fault, or null if never reached.
   *
   * @param first median time to a crashed host's first detection
   * @param half median time to detection by half of the live hosts
   * @param all time until all live hosts detected all crashes
   * @param wrong live hosts wrongly declared failed; null with a partition
   * @param whole time from the heal until no live host was considered failed
   * @param bytes sent per live host and second since the fault
   */
  public record Outcome(
      String traceHash,
      long events,
      @Nullable Integer first,
      @Nullable Integer half,
      @Nullable Integer all,
      @Nullable Integer wrong,
      @Nullable Integer whole,
      double bytes) {}

  private final Plan plan;
  private final CrowdObserver also;

  /** Detection times in milliseconds, by crashed host and observer. */
  private final int[][] knownAt;

  /** For each live host, the live hosts that it considers failed. */
  private final BitSet[] failed;

  private final BitSet accused = new BitSet();
  private long failures;
  private long wholeSinceNanos;
  private long bytes;

  private CrowdTrial(Plan plan, CrowdObserver also) {
    this.plan = plan;
    this.also = also;
    this.knownAt = new int[plan.killed()][plan.living()];
    for (int[] times : knownAt) {
      Arrays.fill(times, UNKNOWN);
    }
    this.failed = new BitSet[plan.living()];
    Arrays.setAll(failed, _ -> new BitSet());
  }

  /**
   * Runs a trial.
   *
   * @param also an additional observer
   * @param passed receives the virtual time once per virtual second
   */
  public static Outcome run(Plan plan, CrowdObserver also, LongConsumer passed) {
    return new CrowdTrial(plan, also).run(passed);
  }

  private Outcome run(LongConsumer passed) {
    GossipCrowd crowd =
        new GossipCrowd(
            plan.seed(),
            plan.hosts(),
            GossipConfig.defaults(),
            NetworkProfile.site().withLoss(LOSS),
            plan.hosts());
    crowd.observe(this);
    run(crowd, 0, STRIKES_NANOS, passed);
    for (int host = plan.living() + 1; host <= plan.hosts(); host++) {
      crowd.kill(host);
      also.ended(STRIKES_NANOS, host);
    }
    long healed = STRIKES_NANOS + (plan.cut() > 0 ? plan.cutNanos() : 0);
    if (plan.cut() > 0) {
      crowd.cut(plan.cut());
      run(crowd, STRIKES_NANOS, healed, passed);
      crowd.cut(0);
    }
    run(crowd, healed, STRIKES_NANOS + plan.nanos(), passed);
    return outcome(crowd.outcome(), healed);
  }

  private static void run(GossipCrowd crowd, long fromNanos, long toNanos, LongConsumer passed) {
    for (long now = fromNanos; now < toNanos; now = Math.min(toNanos, now + NANOS_PER_SECOND)) {
      passed.accept(now);
      crowd.runUntil(Math.min(toNanos, now + NANOS_PER_SECOND));
    }
  }

  private Outcome outcome(GossipCrowd.Outcome crowd, long healedNanos) {
    for (int[] times : knownAt) {
      Arrays.sort(times);
    }
    boolean cut = plan.cut() > 0;
    return new Outcome(
        crowd.traceHash(),
        crowd.events(),
        medianOfThe(1),
        medianOfThe((plan.living() + 1) / 2),
        known(
            IntStream.range(0, plan.killed())
                .map(i -> knownAt[i][plan.living() - 1])
                .max()
                .orElse(UNKNOWN)),
        cut ? null : accused.cardinality(),
        cut && failures == 0
            ? (int) (Math.max(0, wholeSinceNanos - healedNanos) / NANOS_PER_MILLI)
            : null,
        (double) bytes * NANOS_PER_SECOND / plan.nanos() / plan.living());
  }

  /** The median time until this many hosts had detected a crash. */
  private @Nullable Integer medianOfThe(int knowing) {
    int[] times =
        IntStream.range(0, plan.killed()).map(i -> knownAt[i][knowing - 1]).sorted().toArray();
    return times.length == 0 ? null : known(times[times.length / 2]);
  }

  private static @Nullable Integer known(int millis) {
    return millis == UNKNOWN ? null : millis;
  }

  @Override
  public void believes(long atNanos, int host, int other, @Nullable MemberState state) {
    also.believes(atNanos, host, other, state);
    if (host > plan.living()) {
      return;
    }
    boolean holdsFailed = state == MemberState.FAILED;
    if (other > plan.living()) {
      knownAt[other - plan.living() - 1][host - 1] =
          holdsFailed ? (int) ((atNanos - STRIKES_NANOS) / NANOS_PER_MILLI) : UNKNOWN;
    } else if (failed[host - 1].get(other) != holdsFailed) {
      failed[host - 1].set(other, holdsFailed);
      accused.set(other);
      failures += holdsFailed ? 1 : -1;
      wholeSinceNanos = atNanos;
    }
  }

  @Override
  public void sends(long atNanos, int from, int to, int size) {
    also.sends(atNanos, from, to, size);
    bytes += atNanos >= STRIKES_NANOS ? size : 0;
  }
}
