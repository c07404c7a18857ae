package io.weft.simulator.checker.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Judges what endpoints sent to each other in one round.
 *
 * <ul>
 *   <li>INV-NET-1: all arrives as it was sent; no datagram is lost and no stream breaks unless a
 *       fault has come between these two hosts; after the heal each reaches each within {@value
 *       #BOUND_SECONDS} s, and goes on to.
 *   <li>INV-NET-6: a partition that leaves a route stops datagrams for at most {@value
 *       #REROUTE_SECONDS} s.
 *   <li>INV-SEC-3: such a loss, in a round in which keys were rotated.
 *   <li>INV-SEC-2: no datagram arrives twice, whatever the fault.
 * </ul>
 */
public final class TrafficChecker implements Checker {
  /** Three times the longest pause between two tries of a lost link. */
  public static final int BOUND_SECONDS = 30;

  private static final long BOUND_NANOS = BOUND_SECONDS * 1_000_000_000L;

  /** What was sent so long before a fault may still have waited in a queue when that struck. */
  private static final long UNDER_WAY_NANOS = 5_000_000_000L;

  /** Of so many datagrams in a row some are small. */
  private static final int NOT_ALL_LARGE = 10;

  /** Far above the usual failover time, for a busy machine and long routes. */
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
    long judged = 0;
    for (Operation line : history) {
      JsonNode value = line.value();
      if (!line.f().equals(Talked.F) || value == null) {
        continue;
      }
      // Older runs kept sums only.
      for (JsonNode sums : value.path("talks")) {
        judged++;
        if (sums.path("wrong").asLong() > 0) {
          violations.add(
              new Verdict.Violation(
                  NET, line.timeNanos(), "the echoed data differs from what was sent: " + sums));
        }
      }
      Talked talked = Talked.of(line).orElse(null);
      if (talked == null) {
        continue;
      }
      judged += talked.sum(Talk::sent);
      if (talked.steadyNanos() == null) {
        gaps.add("endpoint connectivity was not confirmed at the end");
      }
      List<FaultSpan> its = talked.its(faults);
      for (Talk talk : talked.flows()) {
        Way way = new Way(talked, talk, its, faults, violations);
        way.judgeContent(line.timeNanos());
        way.judgeLoss(ofLoss);
        way.judgeNarrowness();
        way.judgeHealing();
        way.checkRerouting();
      }
    }
    violations.sort(Comparator.comparingLong(Verdict.Violation::timeNanos));
    return Verdict.of(name(), violations, gaps, judged);
  }

  /** For how long after the last fault was gone datagrams were lost, or no stream had passed. */
  public static long unreachedNanos(Talk talk, List<FaultSpan> faults) {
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

  /** The way from one host to another. */
  private record Way(
      Talked talked,
      Talk talk,
      List<FaultSpan> faults,
      List<FaultSpan> ofAllRounds,
      List<Verdict.Violation> violations) {
    void judgeContent(long nanos) {
      if (talk.wrong() > 0) {
        violated(NET, nanos, "corrupted data arrived " + talk.wrong() + " times");
      }
      if (talk.duplicates() > 0) {
        violated("INV-SEC-2", nanos, talk.duplicates() + " datagrams were duplicated");
      }
    }

    void judgeLoss(String invariant) {
      int[] slots =
          IntStream.range(0, talk.sent().size())
              .filter(
                  slot ->
                      talk.lost(slot) > 0
                          && !explained(faults, talk.nanos(slot), talk.nanos(slot + 1)))
              .toArray();
      if (slots.length > 0) {
        long lost = IntStream.of(slots).mapToLong(talk::lost).sum();
        violated(
            invariant,
            talk.nanos(slots[0]),
            lost + " datagrams were lost with no fault between them");
      }
      List<FaultSpan> lasting = faults.stream().filter(fault -> !fault.isHandover()).toList();
      for (Talk.Break broken : talk.breaks()) {
        if (!explained(lasting, owedFrom(broken), broken.untilNanos()) || hadHealed(broken)) {
          violated(
              invariant,
              broken.untilNanos(),
              "a stream broke with no fault between them: " + broken.why());
        }
      }
    }

    /** One that broke once all was ready counts from then, though its last block came before. */
    private long owedFrom(Talk.Break broken) {
      Long ready = talked.readyNanos();
      return ready == null
          ? broken.fromNanos()
          : Math.max(broken.fromNanos(), Math.min(ready, broken.untilNanos()));
    }

    /**
     * Whether it carried a block after the heal. Who has parted may still lose its endpoint, and a
     * way that the cluster is mending may be half open: those have the bound.
     */
    private boolean hadHealed(Talk.Break broken) {
      boolean lingers =
          faults.stream()
              .anyMatch(f -> f.parts(talk.from()) || f.parts(talk.to()) || f.isLeftToTheCluster());
      return broken.fromNanos() - healedNanos(faults) > (lingers ? BOUND_NANOS : 0);
    }

    /** Nearly all datagrams fit through the narrowest way: it must not be shut to them. */
    void judgeNarrowness() {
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

    void judgeHealing() {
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
              .anyMatch(
                  fault ->
                      fault.comesBetween(talk.from(), talk.to())
                          && untilNanos > fault.fromNanos() - UNDER_WAY_NANOS
                          && fromNanos <= recoveredNanos(fault.untilNanos()));
    }

    /** The bound after this time, which starts again with each fault that interrupts it. */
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
