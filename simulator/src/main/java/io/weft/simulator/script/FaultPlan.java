package io.weft.simulator.script;

import io.weft.simulator.scenario.FaultSpec;
import java.util.List;

/** The faults that a seed generated, or what shrinking has left of them. */
record FaultPlan(List<FaultSpec> timed, List<Trigger> triggers) {
  int size() {
    return timed.size() + triggers.size();
  }
}
