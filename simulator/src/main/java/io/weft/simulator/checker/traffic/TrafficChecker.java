package io.weft.simulator.checker.traffic;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Checks one round of endpoint traffic.
 *
 * <ul>
 *   <li>INV-NET-1: data arrives intact, and is lost only if a fault affects the two hosts.
 *       Connectivity returns within {@value #BOUND_SECONDS} s of the heal, and lasts.
 *   <li>INV-NET-6: a partition that leaves a route stops datagrams for at most {@value
 *       #REROUTE_SECONDS} s.
 *   <li>INV-SEC-3: reported instead for loss in a round with key rotation.
 *   <li>INV-SEC-2: no datagram arrives twice, under any fault.
 * </ul>
 */
public final class TrafficChecker implements Checker {
  /** The time bound for recovery: three times the maximum reconnect backoff. */
  public static final int BOUND_SECONDS = 30;

  private static final long BOUND_NANOS = BOUND_SECONDS * 1_000_000_000L;

  /** Packets sent this long before a fault may still be queued when it begins. */
  private static final long IN_FLIGHT_NANOS = 5_000_000_000L;

  /** Any run of this many datagrams includes small ones. */
  private static final int NOT_ALL_LARGE = 10;

  /**
   * The time bound for rerouting. It is far above the usual failover time, to allow for a busy
   * machine and long routes.
   */
  private static final int REROUTE_SECONDS = 20;

  private static final String NET = "INV-NET-1";

  @Override
  public String name() {
    return "traffic";
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<FaultSpan> faults = FaultSpan.of(history);
    String ofLoss =
        history.stream().anyMatch(line -> line.f().startsWith("rotate-")) ? "INV-SEC-3" : NET;
    List<Verdict.Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    long checked = 0;
    for (Operation line : history) {
      JsonNode value = line.value();
      if (!line.f().equals(TrafficResult.F) || value == null) {
        continue;
      }
      // Older histories kept only totals.
      for (JsonNode sums : value.path("talks")) {
        checked++;
        if (sums.path("wrong").asLong(0) > 0) {
          violations.add(
              new Verdict.Violation(
                  NET, line.timeNanos(), "the echoed data differs from what was sent: " + sums));
        }
      }
      TrafficResult talked = TrafficResult.of(line).orElse(null);
      if (talked == null) {
        continue;
      }
      checked += talked.sum(FlowResult::sent);
      if (talked.steadyNanos() == null) {
        gaps.add("endpoint connectivity was not confirmed at the end");
      }
      List<FaultSpan> its = talked.its(faults);
      for (FlowResult talk : talked.flows()) {
        FlowCheck flow = new FlowCheck(talked, talk, its, faults, violations);
        flow.checkContent(line.timeNanos());
        flow.checkLoss(ofLoss);
        flow.checkSmallPackets();
        flow.checkRecovery();
        flow.checkRerouting();
      }
    }
    violations.sort(Comparator.comparingLong(Verdict.Violation::timeNanos));
    return Verdict.of(name(), violations, gaps, checked);
  }

  /** The recovery time of datagrams and streams after the last fault ended. */
  public static long unreachedNanos(FlowResult talk, List<FaultSpan> faults) {
    long healed = healedNanos(faults);
    boolean datagram = false;
    boolean stream = false;
    long waited = 0;
    for (int slot = 0; slot < talk.sent().size(); slot++) {
      if (talk.nanos(slot) >= healed && (!datagram || !stream || talk.lost(slot) > 0)) {
        datagram |= talk.arrived().get(slot) > 0;
        stream |= talk.streamed().get(slot) > 0;
        waited = talk.nanos(slot) - healed;
      }
    }
    return waited;
  }

  private static long healedNanos(List<FaultSpan> faults) {
    return faults.stream().mapToLong(FaultSpan::untilNanos).max().orElse(Long.MAX_VALUE);
  }

  /** The checks of one flow. */
  private record FlowCheck(
      TrafficResult talked,
      FlowResult talk,
      List<FaultSpan> faults,
      List<FaultSpan> ofAllRounds,
      List<Verdict.Violation> violations) {
    void checkContent(long nanos) {
      if (talk.wrong() > 0) {
        violated(NET, nanos, "corrupted data arrived " + talk.wrong() + " times");
      }
      if (talk.duplicates() > 0) {
        violated("INV-SEC-2", nanos, talk.duplicates() + " datagrams were duplicated");
      }
    }

    void checkLoss(String invariant) {
      int[] slots =
          IntStream.range(0, talk.sent().size())
              .filter(slot ->
                  talk.lost(slot) > 0 && !explained(faults, talk.nanos(slot), talk.nanos(slot + 1)))
              .toArray();
      if (slots.length > 0) {
        long lost = IntStream.of(slots).mapToLong(talk::lost).sum();
        violated(
            invariant,
            talk.nanos(slots[0]),
            lost + " datagrams were lost with no fault between them");
      }
      List<FaultSpan> lasting = faults.stream().filter(fault -> !fault.isHandover()).toList();
      for (FlowResult.Break broken : talk.breaks()) {
        if (!explained(lasting, countedFrom(broken), broken.untilNanos()) || hadHealed(broken)) {
          violated(
              invariant,
              broken.untilNanos(),
              "a stream broke with no fault between them: " + broken.why());
        }
      }
    }

    /**
     * When a stream's outage began. One that broke after setup counts from the end of setup at the
     * earliest, even if its last data was earlier.
     */
    private long countedFrom(FlowResult.Break broken) {
      Long ready = talked.readyNanos();
      return ready == null
          ? broken.fromNanos()
          : Math.max(broken.fromNanos(), Math.min(ready, broken.untilNanos()));
    }

    /**
     * Whether the stream carried data after the heal. Allows the time bound for a departing host,
     * which may still lose its endpoint, and for a path that the cluster is still repairing.
     */
    private boolean hadHealed(FlowResult.Break broken) {
      boolean lingers =
          faults.stream()
              .anyMatch(f -> f.parts(talk.from()) || f.parts(talk.to()) || f.isLeftToTheCluster());
      return broken.fromNanos() - healedNanos(faults) > (lingers ? BOUND_NANOS : 0);
    }

    /** An MTU fault must not block small datagrams. */
    void checkSmallPackets() {
      List<FaultSpan> between =
          faults.stream().filter(fault -> fault.comesBetween(talk.from(), talk.to())).toList();
      if (between.isEmpty() || !between.stream().allMatch(FaultSpan::sparesSmallPackets)) {
        return;
      }
      long lostInARow = 0;
      for (int slot = 0; slot < talk.sent().size(); slot++) {
        boolean shut =
            talk.nanos(slot) >= between.getFirst().fromNanos() && talk.arrived().get(slot) == 0;
        lostInARow = shut ? lostInARow + talk.lost(slot) : 0;
        if (lostInARow >= NOT_ALL_LARGE) {
          violated(
              NET, talk.nanos(slot), "no datagram arrived, although only large ones were blocked");
          return;
        }
      }
    }

    void checkRerouting() {
      if (faults.size() != 1 || !faults.getFirst().has(FaultSpan.ROUTABLE)) {
        return;
      }
      long arrivedNanos = faults.getFirst().fromNanos();
      for (int slot = 0; slot < talk.sent().size(); slot++) {
        if (talk.arrived().get(slot) > 0) {
          arrivedNanos = talk.nanos(slot);
        } else if (talk.nanos(slot) - arrivedNanos > REROUTE_SECONDS * 1_000_000_000L) {
          violated(
              "INV-NET-6",
              arrivedNanos,
              "no datagram for " + REROUTE_SECONDS + " s, although a route exists");
          return;
        }
      }
    }

    void checkRecovery() {
      if (unreachedNanos(talk, faults) > BOUND_NANOS) {
        violated(
            NET, healedNanos(faults), "not reached within " + BOUND_SECONDS + " s after the heal");
      }
    }

    private boolean explained(List<FaultSpan> causes, long fromNanos, long untilNanos) {
      Long ready = talked.readyNanos();
      Long steady = talked.steadyNanos();
      if (ready == null || fromNanos < ready) {
        return fromNanos <= recoveredNanos(talk.nanos(0));
      }
      return (steady == null || fromNanos < steady)
          && causes.stream()
              .anyMatch(fault ->
                  fault.comesBetween(talk.from(), talk.to())
                      && untilNanos > fault.fromNanos() - IN_FLIGHT_NANOS
                      && fromNanos <= recoveredNanos(fault.untilNanos()));
    }

    /**
     * The recovery deadline after this time. Each fault that begins before the deadline restarts
     * the time bound.
     */
    private long recoveredNanos(long nanos) {
      long calmNanos = nanos;
      for (FaultSpan fault : ofAllRounds) {
        if (fault.fromNanos() - BOUND_NANOS <= calmNanos) {
          calmNanos = Math.max(calmNanos, fault.untilNanos());
        }
      }
      return Math.min(calmNanos, Long.MAX_VALUE - BOUND_NANOS) + BOUND_NANOS;
    }

    private void violated(String invariant, long nanos, String what) {
      violations.add(new Verdict.Violation(invariant, nanos, talk.pair() + ": " + what));
    }
  }
}
