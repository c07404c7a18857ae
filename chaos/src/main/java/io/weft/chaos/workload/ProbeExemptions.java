package io.weft.chaos.workload;

import io.weft.simulator.checker.traffic.TrafficChecker;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import io.weft.simulator.history.RoundMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Decides from a round's faults and changes which probes may go wrong. It never sees a result. */
final class ProbeExemptions {
  /** The operation that makes a change, with its {@code name} and {@code host}. */
  static final String CHANGE = "change";

  /** The change that restores a replaced host's endpoints, which completes the heal. */
  static final String REJOIN = "rejoin";

  private static final long PROPAGATION_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(TrafficChecker.BOUND_SECONDS);

  /** A time that is never reached. A bound can be added to it without overflow. */
  private static final long NEVER = Long.MAX_VALUE / 2;

  enum Reason {
    CHANGING("probesExemptChanging"),
    UNINFORMED("probesExemptUninformed"),
    UNREACHABLE("probesExemptUnreachable"),
    FAILOVER("probesExemptFailover");

    final String figure;

    Reason(String figure) {
      this.figure = figure;
    }
  }

  /** An interval that exempts the probes that overlap it. */
  record Window(Reason reason, long fromNanos, long untilNanos) {}

  private record Change(String host, long beganNanos, long doneNanos) {}

  private final Map<String, Change> changes = new TreeMap<>();
  private final List<FaultSpan> faults;
  private final List<String> hosts = new ArrayList<>();
  private final long recoveredNanos;

  ProbeExemptions(List<Operation> history) {
    for (Operation line : history) {
      JsonNode value = line.value();
      if (value != null && line.f().equals(CHANGE)) {
        long done = line.type() == OperationType.OK ? line.timeNanos() : NEVER;
        changes.merge(
            value.path("name").asString(""),
            new Change(value.path("host").asString(""), line.timeNanos(), done),
            (first, _) -> new Change(first.host(), first.beganNanos(), done));
      } else if (value != null && RoundMark.is(line) && hosts.isEmpty()) {
        value.path("hosts").forEach(host -> hosts.add(host.asString("")));
      }
    }
    faults = FaultSpan.of(history).stream().filter(fault -> !fault.harmless()).toList();
    long rejoined = changes.containsKey(REJOIN) ? change(REJOIN).doneNanos() : 0;
    recoveredNanos =
        faults.stream()
            .mapToLong(fault -> Math.clamp(fault.untilNanos(), rejoined, NEVER) + RECOVERY_NANOS)
            .max()
            .orElse(0);
  }

  private Change change(String name) {
    return changes.getOrDefault(name, new Change("", NEVER, NEVER));
  }

  /** When the bounds of all faults and changes so far have passed. */
  long endNanos() {
    return changes.values().stream()
        .mapToLong(change -> change.doneNanos() + PROPAGATION_NANOS)
        .reduce(recoveredNanos, Math::max);
  }

  /** When the change that ends an expectation was first requested. */
  long expiryNanos(Expectation expected) {
    return expected.until() == null ? NEVER : change(expected.until()).beganNanos();
  }

  List<Window> of(Expectation expected) {
    List<Window> windows = new ArrayList<>();
    if (expected.after() != null) {
      Change change = change(expected.after());
      long inForceNanos = change.doneNanos() + PROPAGATION_NANOS;
      windows.add(new Window(Reason.CHANGING, 0, inForceNanos));
      List<FaultSpan> earlier =
          faults.stream().filter(fault -> fault.fromNanos() < inForceNanos).toList();
      if (enforcers(expected).stream()
          .anyMatch(host -> isUninformed(earlier, host, change.host()))) {
        windows.add(new Window(Reason.UNINFORMED, 0, recoveredNanos));
      }
    }
    if (expected.kind().passes) {
      faults.forEach(fault -> windows.addAll(outage(fault, expected)));
    }
    return windows;
  }

  /** The hosts that must know of a change. The policies that change are for ingress. */
  private static List<String> enforcers(Expectation expected) {
    return switch (expected.kind()) {
      case DENIED, ALLOWED -> expected.to();
      case SERVED, RESOLVED, FORGOTTEN, ROUTED -> List.of(expected.from());
    };
  }

  /** Whether faults keep a host's agent from the source of a change or from most other agents. */
  private boolean isUninformed(List<FaultSpan> causes, String host, String source) {
    List<String> reached =
        hosts.stream()
            .filter(other -> causes.stream().noneMatch(fault -> separates(fault, host, other)))
            .toList();
    return !reached.contains(source) || reached.size() <= hosts.size() / 2;
  }

  private static boolean separates(FaultSpan fault, String one, String other) {
    if (fault.f().equals("disk-full")) {
      return false; // agents keep running
    }
    return fault.comesBetween(one, other)
        || fault.kind().equals("partition-tcp")
        || fault.hosts().contains(one)
        || fault.hosts().contains(other);
  }

  private List<Window> outage(FaultSpan fault, Expectation expected) {
    // Unlike frames, names need agents.
    boolean names = expected.kind() == Expectation.Kind.RESOLVED;
    long lost =
        expected.to().stream()
            .filter(to ->
                names
                    ? separates(fault, expected.from(), to)
                    : fault.comesBetween(expected.from(), to) && !fault.sparesSmallPackets())
            .count();
    if (lost == 0) {
      return List.of();
    }
    // A host that only loses some packets is not declared failed, so it stays in use.
    boolean replaceable =
        lost < expected.to().size()
            && (fault.f().startsWith("partition") || fault.f().equals("crash"));
    if (faults.size() > 1 || !fault.proven() || !(replaceable || fault.has(FaultSpan.ROUTABLE))) {
      return List.of(new Window(Reason.UNREACHABLE, fault.fromNanos(), recoveredNanos));
    }
    long placedNanos = fault.lines().get(1).timeNanos();
    long liftingNanos = fault.lines().get(2).timeNanos();
    return List.of(
        new Window(Reason.FAILOVER, fault.fromNanos(), placedNanos + FAILOVER_NANOS),
        new Window(Reason.FAILOVER, liftingNanos, recoveredNanos));
  }
}
