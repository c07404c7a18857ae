package io.weft.chaos.workload;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.MembershipChecker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.RoundMark;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks a round's membership views: during faults with {@link MembershipChecker} and {@link
 * Bystanders}, and afterwards with {@link HealedChecker}.
 *
 * <p>The first models crashes and partitions. A freeze counts as a crash, and faults that must not
 * affect membership are omitted. Under others, such as loss, only the final views are checked.
 */
final class MembersChecker implements Checker {
  /**
   * A reachable host must not be marked failed this long after the last action: twice the longest
   * suspicion timeout.
   */
  static final long ACCURATE_NANOS = 25_000_000_000L;

  private static final long READ_EVERY_NANOS = 4_000_000_000L;
  private static final Set<String> KNOWN = Set.of("crash", "pause", "partition");
  private static final Map<String, String> AS_CRASH = Map.of("pause", "crash", "resume", "restart");

  /** The faults that leave the network connected. */
  private static final Set<String> OF_AGENTS =
      Set.of(
          "crash",
          "pause",
          "starve",
          "bitrot",
          "truncate",
          "disk-full",
          "disk-slow",
          "replace",
          "wipe",
          "evict");

  /** The faults that gossip can bypass, as long as they occur alone. */
  private static final Set<String> BYPASSED =
      Set.of("partition-udp", "partition-tcp", "mtu-narrow");

  @Override
  public String name() {
    return "membership";
  }

  @Override
  public Verdict check(List<Operation> history) {
    Verdict during = during(history);
    Verdict healed = new HealedChecker().check(history);
    Set<String> said = new HashSet<>();
    Stream<Verdict.Violation> beliefs =
        Stream.concat(during.violations().stream(), ofBystanders(history).stream())
            .filter(v -> said.add(v.detail()));
    return Verdict.of(
        name(),
        Stream.concat(beliefs, healed.violations().stream()).toList(),
        Stream.concat(during.gaps().stream(), healed.gaps().stream()).toList(),
        during.judged() + healed.judged());
  }

  /**
   * The time bound for detecting a failed host. With the default settings, a probe takes 5 s on an
   * isolated host, each of m peers is probed within 2m - 1 probes (SWIM, section 4.3), and an
   * unconfirmed suspicion lasts 12 s. The total is 10 s per host, less 3 s.
   */
  static long completeNanos(int hosts) {
    return hosts * 10_000_000_000L;
  }

  /**
   * Checks only the failure detector's completeness and accuracy. Healing is checked from the final
   * reads, since a brief suspicion is not a failure to heal.
   */
  static Verdict during(List<Operation> history) {
    List<Operation> retold = retold(history);
    Verdict accurate = new MembershipChecker(ACCURATE_NANOS, READ_EVERY_NANOS).check(retold);
    Verdict complete =
        new MembershipChecker(completeNanos(RoundMark.hosts(history)), READ_EVERY_NANOS)
            .check(retold);
    return Verdict.of(
        accurate.checker(),
        Stream.concat(only("INV-MEM-2", accurate), only("INV-MEM-1", complete)).toList(),
        Stream.concat(accurate.gaps().stream(), complete.gaps().stream()).distinct().toList(),
        accurate.judged());
  }

  /**
   * Checks the hosts that no fault targeted. A partition has no such bystanders, because each
   * side's view of the other spreads to all hosts after the heal.
   */
  private static List<Verdict.Violation> ofBystanders(List<Operation> history) {
    List<FaultSpan> faults = FaultSpan.of(history);
    Set<String> struck = new HashSet<>();
    for (FaultSpan fault : faults) {
      if (OF_AGENTS.contains(fault.f())) {
        struck.addAll(fault.hosts());
      } else if (!changesNoBelief(fault, faults)) {
        return List.of();
      }
    }
    return Bystanders.violations(history, struck);
  }

  private static boolean changesNoBelief(FaultSpan fault, List<FaultSpan> all) {
    return fault.harmless() || (all.size() == 1 && BYPASSED.contains(fault.f()));
  }

  private static Stream<Verdict.Violation> only(String invariant, Verdict verdict) {
    return verdict.violations().stream().filter(v -> v.invariant().equals(invariant));
  }

  private static List<Operation> retold(List<Operation> history) {
    if (RoundMark.number(history) == 0) {
      return List.of(); // older runs did not read all the time
    }
    List<FaultSpan> faults = FaultSpan.of(history);
    Set<Long> leftOut = new HashSet<>();
    for (FaultSpan fault : faults) {
      if (changesNoBelief(fault, faults)) {
        fault.lines().forEach(line -> leftOut.add(line.index()));
      } else if (!KNOWN.contains(fault.f()) || !fault.proven()) {
        return List.of();
      }
    }
    return history.stream()
        .filter(line -> !leftOut.contains(line.index()))
        .map(MembersChecker::asCrash)
        .toList();
  }

  private static Operation asCrash(Operation line) {
    String f = AS_CRASH.getOrDefault(line.f(), line.f());
    return new Operation(
        line.index(), line.timeNanos(), line.process(), line.type(), f, line.value(), line.error());
  }
}
