package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change of one backend must not visit the backends of other services. */
@Tag("ci")
class BackendWorkTest {
  @Test
  @SuppressWarnings("unchecked") // a Trial of another class loader
  void backendVisitsDoNotGrowWithAnotherService() throws ReflectiveOperationException {
    var trial =
        (IntFunction<Map<String, Double>>)
            new MeteringLoader().loadClass(Trial.class.getName()).getConstructor().newInstance();
    Map<String, Double> small = trial.apply(1);
    Map<String, Double> large = trial.apply(40);
    for (String visit : new String[] {"Backend.<init>", "ServiceController.reportedState"}) {
      System.out.printf("%s: %.0f -> %.0f%n", visit, small.get(visit), large.get(visit));
      assertThat(large.get(visit)).as(visit).isPositive().isLessThan(small.get(visit) + 39);
    }
  }

  /** Measures a backend of "web" that starts, fails and recovers, beside a "db" of a given size. */
  public static final class Trial implements IntFunction<Map<String, Double>>, RunObserver {
    private int failures;

    @Override
    public void event(long atNanos, String kind, int host, String detail) {
      failures += kind.equals("backend-unhealthy") ? 1 : 0;
    }

    @Override
    public Map<String, Double> apply(int others) {
      String yaml =
          """
          hosts: 3
          duration: 60s
          workload:
            - {at: 2s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
            - {at: 4s, attach: {network: blue, perHost: %d, hosts: [1], labels: {app: db}}}
            - {at: 4s, attach: {network: blue, perHost: 1, hosts: [2, 3], labels: {app: web}}}
            - {at: 8s, createService: {name: db, network: blue, select: {app: db}}}
            - {at: 8s, createService: {name: web, network: blue, select: {app: web}}}
            - {at: 21s, attach: {network: blue, perHost: 1, hosts: [3], labels: {app: web}}}
            - {at: 24s, until: 28s, failBackends: {network: blue, hosts: [3]}}
          """
              .formatted(others);
      var parsed = (ScenarioResult.Valid) Scenarios.parse("backends.yaml", yaml);
      FleetRun run = new FleetRun(parsed.scenario(), 1, this);
      run.schedule();
      run.fleet.world().runUntil(20_000_000_000L);
      failures = 0;
      Map<String, Double> work =
          WorkMeter.measure(1, () -> run.fleet.world().runUntil(40_000_000_000L));
      assertThat(failures).isEqualTo(2);
      assertThat(run.fleet.findings().violations()).isEmpty();
      return work;
    }
  }
}
