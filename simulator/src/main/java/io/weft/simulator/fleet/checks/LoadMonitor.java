package io.weft.simulator.fleet.checks;

import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.model.Disruptions;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Work;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;

/**
 * INV-LOAD-1: after faults and workload end, CPU use returns to twice its idle level within the
 * convergence bound. The idle level is that of the quietest period before the first fault.
 */
public final class LoadMonitor {
  private static final String INVARIANT = "INV-LOAD-1";
  private static final long WINDOW_NANOS = 5_000_000_000L;
  private static final double TOLERANCE = 2;

  /**
   * The startup period. A baseline from this period includes the joins, and is too lenient to
   * exercise the invariant.
   */
  private static final long STARTUP_NANOS = 19_000_000_000L;

  private record Sample(long atNanos, long workNanos) {}

  private final Fleet fleet;
  private final QuorumLoss quorum;
  private final long workEndNanos;
  private final long builtNanos;
  private final boolean applies;
  private final Deque<Sample> window = new ArrayDeque<>();
  private double idleCores = Double.POSITIVE_INFINITY;
  private long quietSinceNanos;
  private boolean settled;
  private boolean disturbed;
  private boolean recovering;
  private boolean skipped;

  LoadMonitor(Fleet fleet, QuorumLoss quorum) {
    this.quorum = quorum;
    this.fleet = fleet;
    Scenario scenario = fleet.scenario();
    // More hosts, other settings, endpoints, health checks and voters all raise the idle level.
    applies =
        scenario.expect().checks(INVARIANT)
            && scenario.latecomers().isEmpty()
            && scenario.faults().stream()
                .noneMatch(f ->
                    f.effect() instanceof Effect.Upgrade upgrade && !upgrade.config().isEmpty());
    builtNanos =
        Stream.of(Work.Attach.class, Work.CreateService.class, Work.SetVoters.class)
            .<Work>flatMap(kind -> scenario.steps(kind).stream())
            .mapToLong(step -> FleetHost.millis(step.atMillis()))
            .max()
            .orElse(0);
    workEndNanos = FleetHost.millis(Math.min(scenario.workEndMillis(), scenario.endMillis()));
  }

  /** Whether the run must go on for a verdict. */
  public boolean isRecovering() {
    return recovering && !fleet.world().halted();
  }

  void look() {
    long nowNanos = fleet.world().nowNanos();
    long lastNanos = window.isEmpty() ? 0 : window.getLast().atNanos();
    double cores = coresPerHost(nowNanos);
    if (fleet.disruptions().hasPermanentLoss() || quorum.isExcused()) {
      // This fault never ends: peers keep redialling, and Raft may not go idle.
      disturbed = true;
      skip();
    } else if (fleet.disruptions().since(lastNanos, this::disturbs)) {
      disturbed = true;
      recovering = true;
      if (Double.isInfinite(idleCores) || !applies) {
        skip();
      }
      quietSinceNanos = nowNanos;
    } else if (!disturbed) {
      if (Double.isInfinite(idleCores) || nowNanos >= builtNanos + WINDOW_NANOS) {
        idleCores = Math.min(idleCores, cores);
        settled = nowNanos >= STARTUP_NANOS;
      }
    } else if (recovering && nowNanos >= quietSinceNanos + WINDOW_NANOS) {
      check(nowNanos, cores);
    }
  }

  private void skip() {
    if (!skipped && fleet.scenario().expect().checks(INVARIANT)) {
      fleet.findings().exempt(Exemption.IDLE_LEVEL_UNKNOWN, INVARIANT);
    }
    skipped = true;
    recovering = false;
  }

  /** Whether a fault excuses high CPU use. A CPU quota with enough headroom does not. */
  private boolean disturbs(Disruptions.Disruption fault) {
    int hosts = fault.fault().hosts().size();
    return !(fault.fault().effect() instanceof Effect.Cpu quota)
        || quota.cores() / (quota.shared() ? hosts : 1) <= TOLERANCE * idleCores;
  }

  private void check(long nowNanos, double cores) {
    long waitedNanos = nowNanos - Math.max(quietSinceNanos, workEndNanos);
    // Little work is no recovery while more of it waits.
    boolean throttled = fleet.hosts().stream().anyMatch(host -> host.cpu().isThrottled(nowNanos));
    if (!throttled && cores <= TOLERANCE * idleCores) {
      recovering = false;
      if (settled) {
        fleet.findings().exercised(INVARIANT);
      } else {
        fleet.findings().checked(INVARIANT);
      }
    } else if (waitedNanos > fleet.disruptions().recoveryNanos() + WINDOW_NANOS) {
      recovering = false;
      fleet
          .findings()
          .violated(
              INVARIANT,
              null,
              "%d s after the last fault, the mean host does %d millicores of work%s; the idle level is %d"
                  .formatted(
                      (nowNanos - quietSinceNanos) / 1_000_000_000,
                      Math.round(cores * 1e3),
                      throttled ? " and a quota is exhausted" : "",
                      Math.round(idleCores * 1e3)));
    }
  }

  /** The mean over the last window; infinite until one has passed. */
  private double coresPerHost(long nowNanos) {
    long workNanos = fleet.hosts().stream().mapToLong(host -> host.cpu().workNanos()).sum();
    window.addLast(new Sample(nowNanos, workNanos));
    Sample first = window.getFirst();
    while (window.getFirst().atNanos() <= nowNanos - WINDOW_NANOS) {
      first = window.removeFirst();
    }
    return nowNanos < WINDOW_NANOS
        ? Double.POSITIVE_INFINITY
        : (double) (workNanos - first.workNanos())
            / (nowNanos - first.atNanos())
            / Math.max(1, fleet.running().size());
  }
}
