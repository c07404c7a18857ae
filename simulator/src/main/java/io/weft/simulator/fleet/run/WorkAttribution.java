package io.weft.simulator.fleet.run;

import static java.util.stream.Collectors.joining;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.WorkProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Attributes the work in one phase of a {@link ScaleRun} to the hosts' roles and message types. */
final class WorkAttribution {
  /** Smaller shares of a profile are not listed. */
  private static final int MIN_PERCENT = 3;

  private enum Role {
    LEADER,
    VOTER,
    /** Sends frames to all hosts of its network for the checks. */
    SENDER,
    OTHER
  }

  private record Peak(int host, long atNanos, double millicores, WorkProfile work) {}

  private final Fleet fleet;
  private final long beganNanos;
  private final Map<Integer, WorkProfile> current = new TreeMap<>();
  private final Map<Integer, WorkProfile> totals = new TreeMap<>();
  private final Map<Integer, Peak> peaks = new TreeMap<>();

  WorkAttribution(Fleet fleet) {
    this.fleet = fleet;
    beganNanos = fleet.world().nowNanos();
    fleet.hosts().forEach(host -> current.put(host.number, host.cpu().startProfile()));
  }

  /** Ends a sampling period of this length. */
  void sample(double seconds) {
    for (FleetHost host : fleet.running()) {
      WorkProfile work =
          Objects.requireNonNull(current.put(host.number, host.cpu().startProfile()));
      totals.computeIfAbsent(host.number, _ -> new WorkProfile()).addAll(work);
      long atNanos = fleet.world().nowNanos() - beganNanos;
      peaks.merge(
          host.number,
          new Peak(host.number, atNanos, work.nanos() / 1e6 / seconds, work),
          (one, other) -> one.millicores() >= other.millicores() ? one : other);
    }
  }

  /** Each running host's total work in nanoseconds. */
  LongSummaryStatistics totals() {
    return fleet.running().stream().mapToLong(host -> total(host).nanos()).summaryStatistics();
  }

  /** For each role, the work of its mean host and the busiest second of any of its hosts. */
  List<String> lines() {
    Map<Role, List<FleetHost>> byRole = new TreeMap<>();
    for (FleetHost host : fleet.running()) {
      byRole.computeIfAbsent(role(host), _ -> new ArrayList<>()).add(host);
    }
    List<String> lines = new ArrayList<>();
    byRole.forEach((role, hosts) -> {
      WorkProfile sum = new WorkProfile();
      hosts.forEach(host -> sum.addAll(total(host)));
      lines.add(
          "%s (%d): %d ms each: %s"
              .formatted(role, hosts.size(), sum.nanos() / 1_000_000 / hosts.size(), shares(sum)));
      hosts.stream()
          .map(host -> peaks.get(host.number))
          .filter(Objects::nonNull)
          .max(Comparator.comparingDouble(Peak::millicores))
          .ifPresent(peak -> lines.add(describe(peak)));
    });
    return lines;
  }

  private WorkProfile total(FleetHost host) {
    return totals.getOrDefault(host.number, new WorkProfile());
  }

  private Role role(FleetHost host) {
    HostCore core = Objects.requireNonNull(host.core());
    EngineStatus.Role raft = core.engine().role();
    return switch (raft) {
      case LEADER -> Role.LEADER;
      case FOLLOWER, CANDIDATE -> Role.VOTER;
      case STOPPED, JOINING -> fleet.isLarge() && fleet.audits(host) ? Role.SENDER : Role.OTHER;
    };
  }

  private static String describe(Peak peak) {
    return "  peak of %d millicores on host %d after %d s: %s"
        .formatted(
            Math.round(peak.millicores()),
            peak.host(),
            peak.atNanos() / 1_000_000_000,
            shares(peak.work()));
  }

  private static String shares(WorkProfile work) {
    long all = Math.max(1, work.nanos());
    return work.nanosByKind().entrySet().stream()
        .filter(kind -> 100 * kind.getValue() >= MIN_PERCENT * all)
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .map(kind -> kind.getKey() + " " + 100 * kind.getValue() / all + "%")
        .collect(joining(", "));
  }
}
