package io.weft.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.ConfigResult;
import io.weft.overlay.config.SettingRange;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.run.FleetRun;
import io.weft.testing.Tries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SwarmSettingsTest {
  private static final Map<String, List<String>> NOT_GENERATED =
      Map.of(
          "the simulator names and addresses its hosts",
          List.of("name", "cluster", "advertise", "bind", "seeds", "gossip.port"),
          "generated for each host",
          List.of("labels", "driver"),
          "configures a driver, and the simulator has one model kernel",
          List.of(
              "floodLimit",
              "relay.workerMbits",
              "vxlan.port",
              "esp.crypto",
              "esp.offloads",
              "esp.queues",
              "esp.detached"),
          "configures the process, and reaches no core",
          List.of(
              "dataDir",
              "socket",
              "admin.port",
              "admin.bind",
              "admin.dashboard",
              "docker.enabled",
              "docker.socket",
              "docker.pluginSocket",
              "otlp.attributes",
              "otlp.certificate",
              "otlp.compression",
              "otlp.endpoint",
              "otlp.headersFile",
              "otlp.interval",
              "otlp.temporality",
              "otlp.timeout",
              "log.level"));

  @Test
  void everySettingIsGeneratedOrHasAReason() {
    List<String> covered = new ArrayList<>(SwarmSettings.GENERATED);
    NOT_GENERATED.values().forEach(covered::addAll);
    assertThat(covered).containsExactlyInAnyOrderElementsOf(SettingRange.keys());
  }

  @Test
  void generatedSettingsAreValidAndReachBothLimits() {
    List<SortedMap<String, String>> configs =
        LongStream.range(0, 1_500).mapToObj(SwarmSettings::of).toList();
    for (var config : configs.subList(0, Tries.of(configs.size()))) {
      assertThat(ConfigLoader.load("", null, Map.of(), config))
          .isInstanceOf(ConfigResult.Valid.class);
    }
    for (String key : SwarmSettings.GENERATED) {
      SettingRange range = SettingRange.of(key);
      // It must stay below the probe interval, which has the same limit.
      long max = key.equals("gossip.probeTimeout") ? range.max() - 1 : range.max();
      assertThat(configs.stream().map(config -> SwarmSettings.get(config, key)))
          .as(key)
          .contains(range.min(), max);
    }
  }

  @Test
  void onlySlowerSettingsExtendABound() {
    TimeBounds defaults = TimeBounds.of(Map.of(), 5);
    assertThat(defaults).isEqualTo(new TimeBounds(0, 0, 0, 0, 0, 1));
    assertThat(defaults.convergenceMillis()).isEqualTo(60_000);
    assertThat(TimeBounds.of(Map.of("raft.electionTimeout", "200ms"), 5)).isEqualTo(defaults);
    Scenario oneSlowHost = parse("hosts: [a, {name: b, config: {raft: {electionTimeout: 3s}}}]");
    assertThat(TimeBounds.of(oneSlowHost)).isEqualTo(new TimeBounds(0, 0, 0, 0, 30_000, 1));
  }

  static Stream<SortedMap<String, String>> limits() {
    return SwarmSettings.GENERATED.stream()
        .flatMap(key -> {
          SettingRange range = SettingRange.of(key);
          return Stream.of(range.min(), range.max())
              .filter(value -> value != range.defaultValue())
              .map(value -> only(key, value));
        });
  }

  private static SortedMap<String, String> only(String key, long value) {
    SortedMap<String, String> config = new TreeMap<>();
    SwarmSettings.set(config, key, value);
    return config;
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("limits")
  void aClusterWorksAtEachLimit(SortedMap<String, String> config) {
    var result = FleetRun.run(underFaults(config), 1, RunObserver.NONE);
    assertThat(result.violations()).isEmpty();
    assertThat(result.sometimes()).containsKeys("endpoint-attached", "tunnel-up");
  }

  static Scenario underFaults(SortedMap<String, String> config) {
    return parse(
            """
            duration: 60s
            hosts: 4
            workload:
              - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
              - {at: 4s, attach: {network: blue, perHost: 1}}
            faults:
              - {at: 15s, for: 2s, crash: {hosts: [1]}}
              - {at: 25s, for: 20s, isolate: {hosts: [2]}}
              - {at: 55s, leave: {hosts: [3]}}
            expect: {convergedWithin: %dms}
            """
                .formatted(TimeBounds.of(config, 4).convergenceMillis()))
        .configured(config);
  }

  private static Scenario parse(String yaml) {
    ScenarioResult parsed = Scenarios.parse("test.yaml", yaml);
    assertThat(parsed).isInstanceOf(ScenarioResult.Valid.class);
    return ((ScenarioResult.Valid) parsed).scenario();
  }
}
