package io.weft.overlay.agent.services;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.service.BackendState;

/**
 * One check of one endpoint.
 *
 * <pre>
 * STARTING, HEALTHY -- maxFails failures in a row --> UNHEALTHY
 * UNHEALTHY -- a pass --> EJECTED until the time is up, if it has been healthy, then HEALTHY
 * </pre>
 *
 * A drain check never runs here. It only names the state that {@link DrainController} supplies.
 */
final class CheckRun {
  final HealthCheck check;
  private BackendState state;
  private int failures;
  private long ejectedUntilNanos = Long.MIN_VALUE;
  private long dueNanos;

  /** A backend from before the agent's start keeps its traffic, unless its first probe fails. */
  CheckRun(HealthCheck check, boolean inherited, long nowNanos) {
    this.check = check;
    dueNanos =
        check.probe() instanceof Probe.None || check.probe() instanceof Probe.Idle
            ? Long.MAX_VALUE
            : nowNanos;
    failures = inherited ? check.maxFails() - 1 : 0;
    state =
        switch (check.probe()) {
          case Probe.None _ -> BackendState.HEALTHY;
          case Probe.Idle _ -> BackendState.DRAINING;
          case Probe.Tcp _, Probe.Udp _, Probe.Http _ ->
              inherited ? BackendState.HEALTHY : BackendState.STARTING;
        };
  }

  /** A backend that the previous agent found unhealthy stays so until a probe passes. */
  static CheckRun failing(HealthCheck check, long nowNanos) {
    CheckRun run = new CheckRun(check, true, nowNanos);
    run.state = BackendState.UNHEALTHY;
    return run;
  }

  BackendState state() {
    return state;
  }

  long dueNanos() {
    return dueNanos;
  }

  void started() {
    dueNanos = Long.MAX_VALUE;
  }

  void scheduleNext(long nowNanos) {
    // On a common grid, so that one step starts all probes.
    long interval = check.intervalMillis() * HostContext.NANOS_PER_MILLI;
    dueNanos = (Math.floorDiv(nowNanos, interval) + 1) * interval;
  }

  void finished(boolean passed, long nowNanos) {
    scheduleNext(nowNanos);
    failures = passed ? 0 : Math.min(failures + 1, check.maxFails());
    if (passed) {
      state = nowNanos < ejectedUntilNanos ? BackendState.EJECTED : BackendState.HEALTHY;
    } else if (failures == check.maxFails()) {
      if (state == BackendState.HEALTHY) {
        ejectedUntilNanos = nowNanos + check.ejectMillis() * HostContext.NANOS_PER_MILLI;
      }
      state = BackendState.UNHEALTHY;
    }
  }
}
