package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.vxlan.desired.DesiredState;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Models the data plane worker of one agent run. Wires endpoints in order and applies the newest
 * plan, each after a short delay.
 */
final class DataPlaneModel {
  private static final long MIN_NANOS = 1_000_000L;
  private static final long SPREAD_NANOS = 8_000_000L;

  private record Plan(long version, DesiredState desired) {}

  private final Machine host;
  private final long life;
  private final RandomGenerator random;
  private @Nullable Plan next;
  private long busyUntilNanos;
  private boolean rulesStale;

  DataPlaneModel(Machine host, long life, RandomGenerator random) {
    this.host = host;
    this.life = life;
    this.random = random;
  }

  private void later(Runnable work) {
    long begin = Math.max(host.world().nowNanos(), busyUntilNanos);
    busyUntilNanos = begin + MIN_NANOS + random.nextLong(SPREAD_NANOS);
    host.turns().at(life, busyUntilNanos, work);
  }

  void plan(long version, DesiredState desired) {
    host.environment().monitor().planned(host.number(), desired);
    next = new Plan(version, desired);
    later(this::applyNext);
  }

  private void applyNext() {
    Plan plan = next;
    if (plan == null) {
      return; // coalesced into an earlier pass
    }
    next = null;
    List<PlanFailure> failures = host.kernel().apply(plan.desired());
    host.world().trace().add(plan.version());
    host.environment().monitor().applied(host.number(), plan.desired());
    if (rulesStale != host.kernel().features().filter().isStale()) {
      rulesStale = !rulesStale;
      host.put(life, new PolicyController.Enforcement(List.of(), rulesStale, Optional.empty()));
    }
    host.put(life, new HostInput.PlanApplied(plan.version(), failures));
  }

  void wire(WireOrder order) {
    later(() -> {
      String error = host.kernel().attach(order);
      host.environment().monitor().kernelChanged(host.number());
      host.put(life, new HostInput.Wired(order.endpointId(), error));
    });
  }

  void unwire(String endpointId) {
    later(() -> {
      host.kernel().detach(endpointId);
      host.environment().monitor().kernelChanged(host.number());
      host.put(life, new HostInput.Unwired(endpointId, null));
    });
  }
}
