package io.weft.simulator.script;

import io.weft.simulator.script.Trigger.Action;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What all of a test's runs tried, so that a pass can say what it does not prove. */
final class Coverage {
  private static final String TOO_FEW_SEEDS = " (in no seed: run more)";

  final Set<Action> allowed = EnumSet.noneOf(Action.class);
  final Set<Action> injected = EnumSet.noneOf(Action.class);
  boolean swarmPossible;
  boolean swarmAllowed;
  boolean swarmUsed;
  boolean preempted;

  /** Whether a call has succeeded, for each history with calls, in the order of their creation. */
  final Map<Integer, Boolean> answered = new TreeMap<>();

  /** Names the random faults that did not occur; empty if all did, or if the script has none. */
  String leftOut(int hosts) {
    Map<Boolean, String> missing =
        EnumSet.allOf(Action.class).stream()
            .filter(action -> TriggerEffects.minHosts(action) <= hosts)
            .filter(action -> action != Action.QUICK_RESTART || swarmAllowed)
            .filter(action -> !injected.contains(action))
            .collect(
                Collectors.partitioningBy(
                    allowed::contains, Collectors.mapping(Action::name, Collectors.joining(", "))));
    List<String> parts = new ArrayList<>();
    missing.forEach((wanted, kinds) -> {
      if (!kinds.isEmpty()) {
        parts.add(kinds + (wanted ? TOO_FEW_SEEDS : " (excluded by the test)"));
      }
    });
    if (swarmPossible && !swarmAllowed) {
      parts.add("swarm faults (naming the kinds turns them off: use randomFaultsExcept)");
    } else if (swarmPossible && !swarmUsed) {
      parts.add("swarm faults" + TOO_FEW_SEEDS);
    }
    if (swarmPossible && !preempted) {
      parts.add("thread switches at locks" + TOO_FEW_SEEDS);
    }
    return allowed.isEmpty() ? "" : String.join("; ", parts);
  }
}
