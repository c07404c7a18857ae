package io.weft.simulator.fleet.run;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.model.CpuCost;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.ObjectMapper;

/**
 * The simulated half of {@code bench/cluster/heal}. Runs a scenario, and prints as JSON its events,
 * the warm costs, and what the hosts have done by each of the given times.
 *
 * <p>Arguments: SCENARIO_TEXT SEED SPEEDS SECOND... SPEEDS is a JSON object that divides the cost
 * of each operation that it names.
 */
public final class Heal implements RunObserver {
  private static final long SECOND = 1_000_000_000L;

  private record Event(double time, int host, String type, String subject) {}

  /** The count and the CPU seconds of one kind of operation, over all hosts. */
  private record Usage(long count, double seconds) {}

  private final List<Event> events = new ArrayList<>();

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    for (var speed : new ObjectMapper().readTree(args[2]).properties()) {
      speedUp(CpuCost.valueOf(speed.getKey()), speed.getValue().asDouble());
    }
    ScenarioResult parsed = Scenarios.parse("heal.yaml", args[0]);
    if (!(parsed instanceof ScenarioResult.Valid valid)) {
      throw new IllegalArgumentException(parsed.toString());
    }
    Heal observer = new Heal();
    FleetRun run = new FleetRun(valid.scenario(), Long.parseLong(args[1]), observer);
    run.schedule();
    List<Map<CpuCost, Usage>> samples = new ArrayList<>();
    for (int i = 3; i < args.length; i++) {
      run.looking(Long.parseLong(args[i]) * SECOND);
      samples.add(usage(run));
    }
    if (!run.fleet.findings().violations().isEmpty()) {
      throw new IllegalStateException(run.fleet.findings().violations().toString());
    }
    Map<CpuCost, Long> costs = new TreeMap<>();
    for (CpuCost cost : CpuCost.values()) {
      costs.put(cost, cost.nanos(Integer.MAX_VALUE));
    }
    new ObjectMapper()
        .writeValue(
            System.out, Map.of("events", observer.events, "samples", samples, "costs", costs));
  }

  /** Uses reflection, because a run must otherwise depend only on its scenario and seed. */
  private static void speedUp(CpuCost cost, double factor) throws ReflectiveOperationException {
    for (String name : List.of("coldNanos", "warmNanos")) {
      Field field = CpuCost.class.getDeclaredField(name);
      field.setAccessible(true);
      field.setLong(cost, Math.round(field.getLong(cost) / factor));
    }
  }

  private static Map<CpuCost, Usage> usage(FleetRun run) {
    Map<CpuCost, Usage> usage = new TreeMap<>();
    for (CpuCost cost : CpuCost.values()) {
      long count = 0;
      long nanos = 0;
      for (FleetHost host : run.fleet.hosts()) {
        for (long runs = 0; runs < host.cpu().count(cost); runs++) {
          count++;
          nanos += cost.nanos(runs);
        }
      }
      usage.put(cost, new Usage(count, (double) nanos / SECOND));
    }
    return usage;
  }

  @Override
  public boolean wantsViews() {
    return false;
  }

  @Override
  public void event(long atNanos, String kind, int host, String detail) {
    events.add(new Event((double) atNanos / SECOND, host, kind, detail.split(":", 2)[0]));
  }
}
