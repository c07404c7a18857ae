package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.scenario.Comparison;
import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code weft chaos run --scenario} against real agents. */
final class ScenarioChaosTest {
  private static final String WORKLOAD =
      """
      workload:
        - {at: 1s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
        - {at: 2s, attach: {network: blue, perHost: 2}}
      """;

  @TempDir Path directory;

  @Test
  @Tag("slow")
  void bothRunsAreTimedAndWhatTheLabLacksIsNamed() throws IOException {
    Comparison result =
        run(
            WORKLOAD
                + """
                duration: 10s
                hosts: 3
                config: {gossip: {suspicionMultiplier: 2}}
                faults:
                  - {at: 5s, for: 2s, clockDrift: {hosts: [2], rate: 1.02}}
                  - {at: 9s, crash: {hosts: [3]}}
                """);

    assertThat(result.notReproduced()).singleElement().asString().contains("clockDrift");
    Comparison.FaultTimes crash = result.faults().getFirst();
    assertThat(List.of(crash.detection(), crash.convergence(), result.convergence()))
        .allSatisfy(times -> {
          assertThat(times.simulated()).isPositive();
          assertThat(times.real()).isPositive();
        });
  }

  @Test
  @Tag("slow")
  void faultsOfEveryFamilyAreReproduced() throws IOException {
    Needs.iptables();
    Comparison result =
        run(
            WORKLOAD
                + """
                  - {at: 4s, every: 5s, until: 50s, churn: {network: blue, fraction: 20%}}
                  - {at: 9s, traffic: {network: blue}}
                  - {at: 12s, rotateTunnelKeys: {}}
                duration: 90s
                hosts: [a, b, {name: c, region: eu}, {name: d, number: 7}]
                network: {loss: 0.1%}
                faults:
                  - {at: 10s, for: 3s, pause: {hosts: [leader]}}
                  - {at: 14s, for: 4s, partition: [[a, b], [b, c, d]]}
                  - {at: 15s, for: 4s, flap: {groups: [[a], [b, c, d]], period: 2s}}
                  - {at: 19s, for: 2s, partition: [[a], [b, c]], oneWay: true}
                  - {at: 21s, for: 2s, block: {between: [[a], [b]], protocol: udp}}
                  - {at: 22s, for: 3s, loss: {hosts: [b], rate: 10%}}
                  - {at: 22s, for: 3s, delay: {hosts: [c], by: 20ms}}
                  - {at: 22s, for: 3s, duplicate: {hosts: [c], rate: 50%}}
                  - {at: 26s, for: 2s, fullDisk: {hosts: [c]}}
                  - {at: 35s, join: {hosts: [d]}}
                  - {at: 45s, upgrade: {hosts: [b], config: {gossip: {syncInterval: 5s}}}}
                  - {at: 55s, address: {host: c, to: 10.0.0.44}}
                  - {at: 70s, wipe: {hosts: [d]}}
                expect: {convergedWithin: 60s}
                """);

    assertThat(result.notReproduced()).isEmpty();
    assertThat(result.convergence().real()).isNotNull();
  }

  @Test
  @Tag("slow")
  void aLastingCutBehindANatIsRoutedAround() throws IOException {
    Comparison result =
        run(
            WORKLOAD
                + """
                duration: 50s
                hosts: 3
                nats: [{hosts: [1]}]
                faults: [{at: 15s, for: 35s, partition: [[1, 2], [2, 3]]}]
                """);

    assertThat(result.routesChecked()).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "hosts: 51 | --seed=1 | at most 50 hosts",
        "hosts: x | --seed=1 | given.yaml:1",
        "hosts: 3 | --nodes=5 | only --seed and --dir"
      })
  void badInputIsRefusedBeforeAnythingRuns(String scenario, String option, String message)
      throws IOException {
    assertThat(start(2, scenario, option)).contains(message);
    assertThat(directory.resolve("out")).doesNotExist();
  }

  private Comparison run(String scenario) throws IOException {
    Needs.netns();
    String printed = start(0, scenario, "--seed=1");
    assertThat(printed)
        .contains("DETECTION: SIM")
        .endsWith(weft(0, "chaos", "report", directory + "/out"));
    return Comparison.read(directory.resolve("out")).orElseThrow();
  }

  private String start(int exitCode, String scenario, String option) throws IOException {
    Path file = Files.writeString(directory.resolve("given.yaml"), scenario);
    return weft(
        exitCode, "chaos", "run", "--scenario=" + file, "--dir=" + directory + "/out", option);
  }

  private static String weft(int exitCode, String... line) {
    StringWriter printed = new StringWriter();
    int code = WeftMain.run(new PrintWriter(printed), new PrintWriter(printed), line);

    assertThat(code).as(printed.toString()).isEqualTo(exitCode);
    return printed.toString();
  }
}
