package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.proto.Command.BodyCase;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Protocol;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.scenario.Work;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fails when a fault, a workload step or a registry command appears in no generated scenario. */
final class GeneratorCoverageTest {
  private static final int SEEDS = 300;

  /** Small runs that together commit every command. */
  private static final Map<String, List<Integer>> WITNESSES =
      Map.of(
          Scenarios.RANDOM,
          List.of(32, 14, 38, 246),
          "random-operations",
          List.of(3, 4, 5, 6, 8, 9, 10));

  /** The commands that no sweep commits, with the reasons. */
  private static final Map<BodyCase, String> EXEMPT =
      Map.of(
          BodyCase.REVOKE_HOST,
          "revocation is enforced by TLS, which the simulator does not model",
          BodyCase.REVOKE_TOKEN,
          "a simulated join creates its own token and uses it at once, so none is left to revoke",
          BodyCase.RESTORE_STATE,
          "a recovery discards committed entries, which the INV-RAFT-1 check forbids",
          BodyCase.RECLAIM_BLOCKS,
          "a host sends it only after such a recovery, which RecoveryTest simulates",
          BodyCase.HOLD_BLOCKS,
          "only a recovery on Kubernetes sends it; NodeLossTest simulates that",
          BodyCase.SET_GRANT,
          "the INV-SEC-6 and INV-SEC-7 checks take a host's role from the scenario, as a constant",
          BodyCase.APPROVE,
          "the INV-SEC-7 check takes a worker's scope from the scenario, as a constant",
          BodyCase.APPLY_POLICIES,
          "it applies several APPLY_POLICY commands at once, and hosts see only the result");

  /** Each shows that a generated step took effect on some host. */
  private static final List<String> EFFECTS =
      List.of(
          "split-exact",
          "backend-drained",
          "custom-record-served",
          "bandwidth-limited",
          "declared-route-used",
          "svid-renewed",
          "svid-refused");

  private static final List<Scenario> GENERATED =
      Scenarios.library().stream()
          .map(Scenarios.Named::name)
          .filter(Scenarios::isGenerated)
          .flatMap(name ->
              LongStream.rangeClosed(1, SEEDS).mapToObj(seed -> Scenarios.generate(name, seed)))
          .toList();

  @Test
  void everyFaultIsGenerated() {
    List<FaultSpec> faults = GENERATED.stream().flatMap(s -> s.faults().stream()).toList();
    // A random entry is a generator itself, and is expanded before a run.
    assertThat(faults.stream().map(FaultSpec::kind).distinct())
        .containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.of(FaultKind.RANDOM)));
    assertThat(
            faults.stream()
                .flatMap(f ->
                    f.effect() instanceof Effect.Block b ? Stream.of(b.protocol()) : Stream.empty())
                .distinct())
        .containsExactlyInAnyOrder(Protocol.values());
  }

  @Test
  void everyWorkloadStepIsGenerated() {
    Set<Class<?>> steps = new HashSet<>();
    GENERATED.forEach(scenario -> scenario.workload().forEach(step -> steps.add(step.getClass())));
    assertThat(steps).containsAll(records(Work.class).toList());
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(GeneratorCoverageTest::records)
        : Stream.of(type);
  }

  @Test
  @Tag("ci")
  void everyRegistryCommandIsCommitted() {
    Set<BodyCase> committed = EnumSet.noneOf(BodyCase.class);
    Set<String> marks = new TreeSet<>();
    WITNESSES.forEach((name, seeds) ->
        seeds.forEach(seed ->
            marks.addAll(run(Scenarios.generate(name, seed), committed).sometimes().keySet())));

    Set<BodyCase> missing = EnumSet.complementOf(EnumSet.of(BodyCase.BODY_NOT_SET));
    missing.removeAll(committed);
    assertThat(missing)
        .as("each command needs a generator and a seed in WITNESSES, or a reason in EXEMPT")
        .containsExactlyInAnyOrderElementsOf(EXEMPT.keySet());
    assertThat(marks).containsAll(EFFECTS);
  }

  private static RunResult run(Scenario scenario, Set<BodyCase> committed) {
    RunObserver observer =
        new RunObserver() {
          @Override
          public boolean wantsViews() {
            return false;
          }

          @Override
          public void committed(byte[] bytes) {
            try {
              Command command = Command.parseFrom(bytes);
              committed.add(command.getBodyCase());
              command.getBatch().getStepsList().forEach(step -> committed.add(step.getBodyCase()));
            } catch (InvalidProtocolBufferException e) {
              throw new AssertionError(e);
            }
          }
        };
    RunResult result = FleetRun.run(scenario, scenario.seed(), observer);
    assertThat(result.violations()).as("%s, seed %d", scenario.name(), scenario.seed()).isEmpty();
    return result;
  }
}
