package io.weft.overlay.agent.plan;

import io.weft.collect.PersistentMap;
import io.weft.overlay.planner.Plan;
import io.weft.overlay.planner.Planner;
import io.weft.overlay.planner.PlannerInput;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.vxlan.desired.EndpointNamespace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares incremental plans with ones made from scratch (INV-NET-2). For simulations only. */
final class PlanCheck {
  private @Nullable PlannerInput input;
  private final int interval;
  private long plans;

  PlanCheck(int interval) {
    this.interval = interval;
  }

  /** Takes the input with all peers, whenever the incremental planner takes the changed ones. */
  void hostsChanged(PlannerInput all) {
    input = all;
  }

  void verify(
      Plan incremental,
      ClusterEndpoints endpoints,
      PersistentMap<String, EndpointNamespace> namespaces) {
    if (++plans % interval != 0) {
      return;
    }
    Plan full = new Planner(Objects.requireNonNull(input)).plan(endpoints, namespaces);
    if (!full.equals(incremental)) {
      throw new IllegalStateException(
          "INV-NET-2: the incremental plan differs from a full one:%n%s%n%s"
              .formatted(incremental, full));
    }
  }
}
