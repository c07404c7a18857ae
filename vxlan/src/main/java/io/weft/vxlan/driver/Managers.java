package io.weft.vxlan.driver;

import io.weft.collect.PersistentMap;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs managers in order, on one thread, and tracks which of them must be retried. */
public final class Managers {
  private static final Logger LOG = LoggerFactory.getLogger(Managers.class);

  /** After this many failures, a manager that is not critical is retried only with other passes. */
  public static final int PROMPT_RETRIES = 10;

  private final List<Manager> managers;
  private final Map<String, Integer> failedChecks = new TreeMap<>();

  /** The least depth of the next pass, for each manager whose last one failed or was skipped. */
  private final Map<String, ReconcileDepth> owed = new TreeMap<>();

  private volatile PersistentMap<String, ApplyFailure> degraded = PersistentMap.empty();

  public Managers(List<Manager> managers) {
    this.managers = List.copyOf(managers);
    managers.forEach(manager -> owe(manager, ReconcileDepth.DRIFT));
  }

  /** Runs one pass. The report has the failures of the critical managers only. */
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    managers.forEach(manager -> owe(manager, depth));
    ApplyReport total = ApplyReport.UNCHANGED;
    DesiredState admitted = desired;
    RuntimeException deferred = null;
    for (Manager manager : managers) {
      try {
        ApplyReport report = run(manager, admitted);
        admitted = manager.admit(admitted, report);
        total = total.and(manager.critical() ? report : degrade(manager, report, depth));
      } catch (RuntimeException e) {
        if (manager.guardsOthers()) {
          throw deferred == null ? e : deferred;
        }
        deferred = e;
      }
    }
    if (deferred != null) {
      throw deferred;
    }
    return total;
  }

  private void owe(Manager manager, ReconcileDepth depth) {
    owed.merge(manager.name(), depth, (a, b) -> a.compareTo(b) > 0 ? a : b);
  }

  private ApplyReport run(Manager manager, DesiredState desired) {
    ReconcileDepth depth = Objects.requireNonNull(owed.put(manager.name(), ReconcileDepth.DRIFT));
    try {
      ApplyReport report = manager.apply(desired, depth);
      if (report.complete() && report.keysPending().isEmpty()) {
        owed.remove(manager.name());
      }
      return report;
    } catch (RuntimeException e) {
      if (manager.critical()) {
        throw e;
      }
      LOG.debug("event=manager-failed manager={}", manager.name(), e);
      String cause = Objects.requireNonNullElse(e.getMessage(), e.toString());
      return ApplyReport.UNCHANGED.and(List.of(new ApplyFailure(null, cause)));
    }
  }

  private ApplyReport degrade(Manager manager, ApplyReport report, ReconcileDepth depth) {
    if (report.complete()) {
      failedChecks.remove(manager.name());
    } else if (depth != ReconcileDepth.CHANGES) {
      failedChecks.merge(manager.name(), 1, Integer::sum);
    }
    ApplyFailure cause = report.complete() ? null : report.failures().getFirst();
    if (cause != null && !cause.equals(degraded.get(manager.name()))) {
      LOG.warn("event={}-incomplete cause=\"{}\"", manager.name(), cause);
    }
    degraded = degraded.with(manager.name(), cause);
    return new ApplyReport(report.found(), report.damage(), List.of());
  }

  /** Whether the last pass left work that is worth retrying promptly. */
  public boolean needsRetry() {
    return owed.keySet().stream()
        .anyMatch(name -> failedChecks.getOrDefault(name, 0) < PROMPT_RETRIES);
  }

  /** Why each failing manager that is not critical failed, by name. Thread-safe. */
  public Map<String, ApplyFailure> degraded() {
    return degraded;
  }

  /** The failures of degraded managers, as each manager describes them. Thread-safe. */
  public List<Manager.Degradation> problems(UnaryOperator<String> excerpt) {
    Map<String, Manager.Degradation> byName = new TreeMap<>();
    for (Manager manager : managers) {
      ApplyFailure failure = degraded.get(manager.name());
      if (failure != null) {
        byName.put(manager.name(), manager.describe(failure, excerpt.apply(failure.text())));
      }
    }
    return List.copyOf(byName.values());
  }

  /** Runs every {@link Manager#guard}, and returns whether a pass is needed. */
  public boolean guard() {
    boolean found = managers.stream().map(Manager::guard).reduce(false, Boolean::logicalOr);
    return found || !owed.isEmpty() || needsPolling();
  }

  public boolean needsPolling() {
    return managers.stream().anyMatch(Manager::needsPolling);
  }
}
