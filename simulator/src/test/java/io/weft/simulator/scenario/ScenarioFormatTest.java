package io.weft.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import io.weft.testing.SavedAs;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ScenarioFormatTest {
  private static Scenario valid(String text) {
    return switch (Scenarios.parse("test.yaml", text)) {
      case ScenarioResult.Valid valid -> valid.scenario();
      case ScenarioResult.Invalid invalid ->
          throw new AssertionError(invalid.errors() + "\n" + text);
    };
  }

  private static List<String> errors(String text) {
    return switch (Scenarios.parse("test.yaml", text)) {
      case ScenarioResult.Valid valid -> throw new AssertionError("taken: " + valid);
      case ScenarioResult.Invalid invalid ->
          invalid.errors().stream().map(ScenarioError::toString).toList();
    };
  }

  @PropertyTest(tries = 500)
  @Tag("ci")
  void what_is_written_reads_back_as_the_same_scenario(Inputs inputs) {
    long seed = inputs.get("seed", Gen.longs());
    Scenario scenario = DrawnScenarios.of(seed);
    if (scenario.latecomers().size() < scenario.hosts().size()) {
      assertThat(valid(Scenarios.write(scenario))).isEqualTo(scenario);
    }
  }

  @PropertyTest(tries = 200)
  @Tag("ci")
  void a_random_scenario_reads_back_as_the_same(Inputs inputs) {
    long seed = inputs.get("seed", Gen.longs());
    for (Scenario scenario :
        List.of(
            Scenarios.random(seed),
            VoterChurn.of(seed),
            RestartChurn.of(seed),
            Operations.of(seed))) {
      assertThat(valid(Scenarios.write(scenario))).isEqualTo(scenario);
    }
  }

  @Test
  void a_link_may_count_one_way_only() {
    Scenario scenario =
        valid(
            """
            hosts: 3
            links:
              - {between: [h1, h2], loss: 50%, oneWay: true}
              - {between: [h1, h3], loss: 20%}
            """);
    ScenarioHost one = scenario.hosts().get(0);
    ScenarioHost two = scenario.hosts().get(1);
    ScenarioHost three = scenario.hosts().get(2);
    assertThat(scenario.path(one, two).loss()).isEqualTo(0.5);
    assertThat(scenario.path(two, one).loss()).isEqualTo(scenario.network().loss());
    assertThat(scenario.path(three, one).loss()).isEqualTo(0.2);
  }

  @Test
  void a_file_that_is_not_utf8_is_named(@TempDir Path directory) throws Exception {
    Path file = Files.write(directory.resolve("bin.yaml"), new byte[] {(byte) 0xff, 0, 1});
    assertThat(Scenarios.parse(file))
        .isEqualTo(
            new ScenarioResult.Invalid(
                List.of(
                    new ScenarioError(
                        file.toString(), 1, "", "the file is not UTF-8 text; save it as UTF-8"))));
  }

  @ParameterizedTest
  @EnumSource
  void a_file_means_the_same_however_it_was_saved(SavedAs style, @TempDir Path directory)
      throws Exception {
    String text = "name: tiny\nhosts: 3\nduration: 1m30s\n";
    Path file = style.write(directory.resolve("tiny.yaml"), text);
    assertThat(Scenarios.parse(file))
        .isInstanceOf(ScenarioResult.Valid.class)
        .isEqualTo(Scenarios.parse(file.toString(), text));
  }

  @Test
  void every_kind_of_fault_is_read_and_written() throws Exception {
    Path file =
        Path.of(Objects.requireNonNull(getClass().getResource("every-kind-of-fault.yaml")).toURI());
    Scenario scenario = valid(Files.readString(file));
    assertThat(scenario.faults().stream().map(FaultSpec::kind)).contains(FaultKind.values());
    assertThat(scenario.expect().sometimes()).contains("delta-truncated");
    assertThat(valid(Scenarios.write(scenario))).isEqualTo(scenario);
  }

  @Test
  void a_scenario_says_no_more_than_how_many_hosts_there_are() {
    Scenario scenario = valid("hosts: 3\n");
    assertThat(scenario.name()).isEqualTo("test");
    assertThat(scenario.hosts()).hasSize(3);
    assertThat(scenario.network()).isEqualTo(NetworkSpec.site());
    assertThat(scenario.faults()).isEmpty();
  }

  @Test
  void contention_workload_validates_its_fields_and_checkable_size() {
    assertThat(
            errors(
                """
                hosts: 3
                workload:
                  - {at: 5s, createNetwork: {name: contended-1, subnet: 172.20.0.0/16}}
                  - {at: 5s, every: 10ms, until: 30s, contend: {users: 4}}
                  - {at: 5s, every: 1s, removeNetwork: {name: contended-1}}
                """))
        .satisfiesExactly(
            e ->
                assertThat(e)
                    .isEqualTo(
                        "test.yaml:3: workload[0].createNetwork.name: names that begin with contended- are"
                            + " reserved for contend"),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:3: workload[0].createNetwork.subnet: ")
                    .contains("172.16.0.0/12"),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:4: workload[1].contend.users: about 10000 calls"),
            e ->
                assertThat(e)
                    .isEqualTo(
                        "test.yaml:5: workload[2].every: is only valid with churn, contend, move, write"));
  }

  @Test
  void everything_that_is_wrong_is_told_at_once_with_its_line_and_what_is_allowed() {
    assertThat(
            errors(
                """
                name: broken
                duration: 120
                hosts: 3
                colour: red
                network: {loss: 120%}
                config: {gossip: {probeIntervall: 1s}}
                workload:
                  - {at: 6s, attach: {network: blue}}
                faults:
                  - {at: 20s, for: 40s, partition: [[1, 2], [3, 4]]}
                  - {at: 30s, for: 10s, crush: {hosts: [3]}}
                  - {at: 500s, pause: {hosts: [1]}}
                  - {for: 5s, leave: {hosts: []}}
                expect: {invariants: [INV-IPAM-9]}
                """))
        .satisfiesExactly(
            e ->
                assertThat(e)
                    .isEqualTo(
                        "test.yaml:2: duration: '120' is not allowed; it must be a duration from 1s to 30d,"
                            + " such as 500ms, 10s, 5m or 2h"),
            e ->
                assertThat(e).startsWith("test.yaml:4: colour: is not a known key here; allowed: "),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:5: network.loss: '120%' is not allowed; it must be"),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:6: config.gossip.probeIntervall: ")
                    .contains("did you mean 'gossip.probeInterval'?"),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:8: workload[0].attach.network: 'blue' is not allowed"),
            e ->
                assertThat(e)
                    .isEqualTo(
                        "test.yaml:10: faults[0].partition[1][1]: '4' is not allowed; it must be a host's"
                            + " number (from 1 to 3) or its name, or leader, or rest"),
            e -> assertThat(e).startsWith("test.yaml:11: faults[1].crush: is not a known key here"),
            e ->
                assertThat(e).startsWith("test.yaml:11: faults[1]: needs exactly one of partition"),
            e -> assertThat(e).startsWith("test.yaml:12: faults[2].at: '500s' is not allowed"),
            e -> assertThat(e).startsWith("test.yaml:13: faults[3]: 'at' is missing"),
            e -> assertThat(e).startsWith("test.yaml:13: faults[3].for: cannot be used with leave"),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:13: faults[3].leave.hosts: is missing or empty"),
            e -> assertThat(e).contains("test.yaml:14: expect.invariants").contains("INV-MEM-1"));
  }

  @Test
  void text_that_is_no_yaml_is_refused_with_its_line() {
    assertThat(errors("hosts: 3\nfaults: [\n")).singleElement().asString().contains("invalid YAML");
    assertThat(errors("hosts: 3\n\n# three\nnetwork:\n\tmtu: 1400\n"))
        .singleElement()
        .asString()
        .startsWith("test.yaml:5: ");
    assertThat(errors("")).singleElement().asString().startsWith("test.yaml:1: ");
    assertThat(errors("- 1\n")).anyMatch(e -> e.startsWith("test.yaml:1: must be a mapping"));
    assertThat(errors("hosts: 3\nhosts: 4\n")).anyMatch(e -> e.contains("test.yaml:2:"));
  }

  @Test
  void the_same_seed_draws_the_same_faults_and_another_seed_draws_others() {
    Scenario scenario = valid("hosts: 5\nfaults: [{at: 5s, until: 60s, random: {every: 2s}}]\n");
    assertThat(Scenarios.concrete(scenario, 7)).isEqualTo(Scenarios.concrete(scenario, 7));
    assertThat(Scenarios.concrete(scenario, 7).faults())
        .isNotEqualTo(Scenarios.concrete(scenario, 8).faults());
    Scenario concrete = Scenarios.concrete(scenario, 7);
    assertThat(Scenarios.concrete(concrete, 7)).isEqualTo(concrete);
    assertThat(concrete.faults())
        .isNotEmpty()
        .allSatisfy(f -> {
          assertThat(f.effect()).isNotInstanceOf(Effect.Random.class);
          assertThat(f.atMillis()).isBetween(5_000L, 60_000L);
          assertThat(f.endMillis()).isLessThanOrEqualTo(60_000L);
        });
  }

  @Test
  void the_random_scenario_has_two_to_nine_hosts_and_every_kind_of_fault_in_some_seed() {
    List<Scenario> drawn = LongStream.range(0, 300).mapToObj(Scenarios::random).toList();
    assertThat(drawn).allSatisfy(s -> assertThat(s.hosts()).hasSizeBetween(2, 9));
    assertThat(drawn.stream().map(s -> s.hosts().size()).distinct()).hasSize(8);
    assertThat(drawn.stream().flatMap(s -> s.faults().stream()).map(FaultSpec::kind).distinct())

        // Drawing these would change what every recorded seed means.
        .hasSameElementsAs(
            EnumSet.complementOf(
                EnumSet.of(
                    FaultKind.RANDOM,
                    FaultKind.SNAPSHOT,
                    FaultKind.MTU,
                    FaultKind.RESTORE,
                    FaultKind.CLONE,
                    FaultKind.MIGRATE)));
  }

  @Test
  void every_library_scenario_is_valid_and_has_a_description() {
    assertThat(Scenarios.library())
        .hasSizeGreaterThan(12)
        .allSatisfy(named -> assertThat(named.description()).isNotEmpty());
    assertThat(Scenarios.named("minority-keeps-working")).isPresent();
    for (Scenarios.Named named : Scenarios.library()) {
      Scenarios.named(named.name())
          .ifPresent(s -> assertThat(valid(Scenarios.write(s))).isEqualTo(s));
    }
  }

  @Test
  void every_file_of_the_library_is_in_its_index() throws Exception {
    URL index =
        Objects.requireNonNull(Scenarios.class.getResource("/io/weft/simulator/scenarios/index"));
    List<String> names = new ArrayList<>();
    try (var files =
        Files.newDirectoryStream(Path.of(index.toURI()).resolveSibling(""), "*.yaml")) {
      files.forEach(f -> names.add(f.getFileName().toString().replace(".yaml", "")));
    }
    names.addAll(List.of(Scenarios.RANDOM, VoterChurn.NAME, RestartChurn.NAME, Operations.NAME));
    assertThat(Scenarios.library().stream().map(Scenarios.Named::name))
        .containsExactlyInAnyOrderElementsOf(names);
  }

  @Test
  void a_host_that_is_first_said_to_join_does_not_run_from_the_beginning() {
    assertThat(
            valid(
                    """
                    hosts: 3
                    faults:
                      - {at: 5s, join: {hosts: [3]}}
                      - {at: 1s, leave: {hosts: [2]}}
                      - {at: 9s, join: {hosts: [2]}}
                    """)
                .latecomers())
        .containsExactly(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          partition: [[leader], rest]                        | [[2], [1, 3, 4]]
          partition: [[leader, rest], [3, rest]]             | [[2, 1, 4], [3, 1, 4]]
          partition: {groups: [[1], [rest]], oneWay: true}   | [[1], [2, 3, 4]]
          partition: [[leader, 2], rest]                     | [[2], [1, 3, 4]]
          partition: [[leader, 1], [3, 4], rest]             | [[2, 1], [3, 4], []]
          flap: {groups: [[leader, 4], rest], period: 1s}    | [[2, 4], [1, 3]]
          block: {between: [[leader], rest], protocol: tcp}  | [[2], [1, 3, 4]]
          """)
  void groups_can_name_the_leader_and_the_rest(String fault, String ifHost2Leads) {
    Scenario scenario = valid("{hosts: 4, faults: [{at: 5s, " + fault + "}]}");
    FaultSpec resolved = scenario.faults().getFirst().resolved(() -> 2, scenario.hosts());
    assertThat(resolved.effect().groups()).hasToString(ifHost2Leads);
    assertThat(valid(Scenarios.write(scenario))).isEqualTo(scenario);
  }

  @Test
  void rest_is_only_a_group_and_yields_to_a_host_of_that_name() {
    Scenario named = valid("{hosts: [a, rest, c], faults: [{at: 5s, partition: [[a], [rest]]}]}");
    assertThat(named.faults().getFirst().effect().groups()).hasToString("[[1], [2]]");
    assertThat(errors("{hosts: 3, faults: [{at: 5s, crash: {hosts: [rest]}}]}").toString())
        .contains("'rest' is not allowed");
    assertThat(errors("{hosts: 3, faults: [{at: 5s, partition: [[1], [others]]}]}").toString())
        .contains("'others' is not allowed", "or leader, or rest");
  }

  @Test
  void fault_can_repeat_and_target_the_current_leader() {
    Scenario scenario =
        valid(
            """
            hosts: 3
            duration: 60s
            faults:
              - {at: 20s, every: 10s, until: 45s, for: 2s, crash: {hosts: [leader, 3]}}
            expect: {servedWithin: 20s}
            """);
    assertThat(scenario.faults())
        .containsExactly(
            new FaultSpec(
                20_000, 2_000, List.of(FaultSpec.LEADER, 3), new Effect.Crash(false, false)),
            new FaultSpec(
                30_000, 2_000, List.of(FaultSpec.LEADER, 3), new Effect.Crash(false, false)),
            new FaultSpec(
                40_000, 2_000, List.of(FaultSpec.LEADER, 3), new Effect.Crash(false, false)));
    assertThat(valid(Scenarios.write(scenario))).isEqualTo(scenario);
    assertThat(
            errors(
                """
                hosts: 3
                faults:
                  - {at: 1s, until: 9s, pause: {hosts: [1]}}
                  - {at: 1s, every: 1s, until: 9s, random: {every: 1s}}
                """))
        .satisfiesExactly(
            e ->
                assertThat(e)
                    .startsWith("test.yaml:3: faults[0].until: is only valid with random or"),
            e ->
                assertThat(e)
                    .startsWith("test.yaml:4: faults[1].every: must be nested under random"));
  }

  @Test
  void some_random_scenarios_have_contention_within_the_checkers_limit() {
    List<Work.Contend> contending =
        LongStream.range(0, 300)
            .mapToObj(Scenarios::random)
            .flatMap(s -> s.workload().stream())
            .filter(Work.Contend.class::isInstance)
            .map(Work.Contend.class::cast)
            .toList();
    assertThat(contending).hasSizeBetween(60, 120);
    assertThat(contending).allSatisfy(w -> assertThat(w.calls()).isBetween(1L, 400L));
  }

  @Test
  void a_fault_without_an_end_lasts_as_long_as_the_scenario() {
    Scenario scenario =
        valid("hosts: 3\nduration: 50s\nfaults: [{at: 5s, isolate: {hosts: [1]}}]\n");
    assertThat(scenario.lastFaultEndMillis()).isEqualTo(50_000);
  }

  /** The time allowed for convergence must not start while hosts are still being restarted. */
  @Test
  void a_rolling_upgrade_ends_with_its_last_host() {
    Scenario scenario =
        valid(
            "hosts: 3\nduration: 50s\nfaults: [{at: 5s, upgrade: {hosts: [1, 2, 3], config: {}}}]\n");
    assertThat(scenario.lastFaultEndMillis()).isEqualTo(5_000 + 3 * Effect.Upgrade.ROLLING_MILLIS);
  }

  /** The same holds if the scenario's duration ends before the upgrade does. */
  @Test
  void an_upgrade_that_has_begun_is_gone_through_with() {
    Scenario scenario =
        valid(
            "hosts: 3\nduration: 10s\nfaults: [{at: 9s, upgrade: {hosts: [1, 2, 3], config: {}}}]\n");
    assertThat(scenario.endMillis()).isEqualTo(9_000 + 3 * Effect.Upgrade.ROLLING_MILLIS);
    assertThat(valid("hosts: 3\nduration: 10s\n").endMillis()).isEqualTo(10_000);
  }

  @Test
  void aliasesAndCommonSpellingsAreAccepted() {
    assertThat(
            Scenarios.parse(
                "s",
                "hosts: [{name: a, region: &r eu}, {name: b, region: *r}]\nduration: 2m0.5s\nnetwork: {mtu: 1450B}"))
        .isInstanceOf(ScenarioResult.Valid.class)
        .isEqualTo(
            Scenarios.parse(
                "s",
                "hosts: [{name: a, region: eu}, {name: b, region: eu}]\nduration: 120500ms\nnetwork: {mtu: 1450}"));
  }
}
