package io.weft.overlay.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.GossipConfig;
import io.weft.overlay.config.ConfigResult.Invalid;
import io.weft.overlay.config.ConfigResult.Valid;
import io.weft.overlay.config.EffectiveConfig.Entry;
import io.weft.overlay.input.Durations;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigLoaderTest {
  private static EffectiveConfig good(
      String text, Map<String, String> environment, Map<String, String> flags) {
    return switch (ConfigLoader.load("weft.yaml", text, environment, flags)) {
      case Valid valid -> valid.config();
      case Invalid invalid -> throw new AssertionError(invalid.errors().toString());
    };
  }

  private static List<String> bad(
      String text, Map<String, String> environment, Map<String, String> flags) {
    return switch (ConfigLoader.load("weft.yaml", text, environment, flags)) {
      case Valid valid -> throw new AssertionError(valid.toString());
      case Invalid invalid -> invalid.errors().stream().map(ConfigError::toString).toList();
    };
  }

  private static List<String> bad(String text) {
    return bad(text, Map.of(), Map.of());
  }

  @Test
  void every_key_has_a_default() {
    WeftConfig config = ConfigLoader.defaults();
    assertThat(config.gossip().tuning()).isEqualTo(GossipConfig.defaults());
    assertThat(config.dataDir()).isEqualTo(Path.of("/var/lib/weft"));
    assertThat(config.gossip().port()).isEqualTo(7940);
    assertThat(config.vxlan().port()).isEqualTo(7943);
  }

  @Test
  void an_empty_file_is_the_defaults() {
    for (String empty : List.of("", "# nothing\n", "gossip:\n")) {
      assertThat(good(empty, Map.of(), Map.of()).config()).isEqualTo(ConfigLoader.defaults());
    }
  }

  @Test
  void flags_come_before_variables_and_those_before_the_file_and_each_value_knows_its_origin() {
    EffectiveConfig config =
        good(
            """
            cluster: blue
            labels: {region: eu, rack: 4}
            seeds:
              - 10.0.0.1:7940
              - "[fd00::1]:7940"
            gossip:
              probeInterval: 2s
              port: 1940
            """,
            Map.of(
                "WEFT_GOSSIP_PROBE_INTERVAL", "3s", "WEFT_LOG_LEVEL", "debug", "WEFT_REQUIRE", "x"),
            Map.of("gossip.probeInterval", "4s"));
    assertThat(config.config().gossip().tuning().probeIntervalMillis()).isEqualTo(4_000);
    assertThat(config.config().labels()).containsEntry("region", "eu").containsEntry("rack", "4");
    assertThat(config.config().seeds()).containsExactly("10.0.0.1:7940", "[fd00::1]:7940");
    assertThat(origin(config, "gossip.probeInterval")).isEqualTo("--set gossip.probeInterval");
    assertThat(origin(config, "log.level")).isEqualTo("WEFT_LOG_LEVEL");
    assertThat(origin(config, "gossip.port")).isEqualTo("weft.yaml:8");
    assertThat(origin(config, "esp.port")).isEqualTo("default");
  }

  private static String origin(EffectiveConfig config, String key) {
    return config.entries().stream()
        .filter(e -> e.key().equals(key))
        .map(Entry::origin)
        .findFirst()
        .orElseThrow()
        .toString();
  }

  @Test
  void all_errors_are_said_at_once_with_line_key_range_and_the_key_that_was_meant() {
    List<String> errors =
        bad(
            """
            clutser: blue
            gossip:
              probeIntervall: 1s
              port: 70000
            driver: kernal
            advertise: 10.0.0.256
            log: info
            underlayMtu: 150
            cluster: Blue Team
            dataDir: relative
            cluster: blue
            seeds: [a b]
            """,
            Map.of("WEFT_GOSSIP_PORTT", "1", "WEFT_ESP_PORT", "x"),
            Map.of("raft.electionTimeout", "1"));
    assertThat(errors)
        .satisfiesExactly(
            e ->
                assertThat(e)
                    .startsWith("weft.yaml:1: clutser:")
                    .contains("did you mean 'cluster'"),
            e -> assertThat(e).startsWith("weft.yaml:3:").contains("'gossip.probeInterval'"),
            e -> assertThat(e).startsWith("weft.yaml:4: gossip.port:").contains("1 to 65535"),
            e -> assertThat(e).startsWith("weft.yaml:5: driver:").contains("did you mean 'kernel'"),
            e -> assertThat(e).startsWith("weft.yaml:6: advertise:"),
            e -> assertThat(e).startsWith("weft.yaml:7: log: is a section"),
            e -> assertThat(e).startsWith("weft.yaml:8: underlayMtu:").contains("out of range"),
            e -> assertThat(e).startsWith("weft.yaml:9: cluster:"),
            e -> assertThat(e).startsWith("weft.yaml:10: dataDir:").contains("absolute"),
            e -> assertThat(e).startsWith("weft.yaml:11: cluster: is already set on line 9"),
            e -> assertThat(e).startsWith("weft.yaml:12: seeds:"),
            e -> assertThat(e).startsWith("WEFT_ESP_PORT: esp.port:"),
            e -> assertThat(e).startsWith("WEFT_GOSSIP_PORTT:").contains("'WEFT_GOSSIP_PORT'"),
            e -> assertThat(e).startsWith("--set raft.electionTimeout:").contains("has no unit"));
  }

  @Test
  void impossible_combinations_are_refused() {
    assertThat(bad("gossip: {port: 7942}"))
        .singleElement()
        .asString()
        .startsWith("weft.yaml:1: gossip.port:")
        .contains("esp.port");
    assertThat(bad("gossip:\n  probeTimeout: 1s"))
        .singleElement()
        .asString()
        .startsWith("weft.yaml:2: gossip.probeTimeout:")
        .contains("below gossip.probeInterval (1s)");
    assertThat(bad("gossip: {reconnectMin: 20s}")).hasSize(1);
  }

  @Test
  void invalid_yaml_or_structure_gives_one_clear_error() {
    assertThat(bad("cluster: [")).singleElement().asString().contains("invalid YAML");
    assertThat(bad("seeds: [a\ncluster: b\n"))
        .singleElement()
        .asString()
        .contains("expected ',' or ']'");
    assertThat(bad("# one\n# two\ngossip:\n\tport: 7000\n"))
        .singleElement()
        .asString()
        .startsWith("weft.yaml:4: ")
        .contains("indented with a TAB; indent with spaces");
    assertThat(bad("cluster: a\n" + "# a line\n".repeat(998) + "# \u0007\n"))
        .singleElement()
        .asString()
        .startsWith("weft.yaml:1000: ")
        .contains("not allowed");
    assertThat(bad("- a\n- b")).singleElement().asString().contains("key: value");
    assertThat(bad("cluster: {a: b}"))
        .singleElement()
        .asString()
        .startsWith("weft.yaml:1: cluster");
    assertThat(bad("cluster: [a]")).hasSize(1);
    assertThat(bad("cluster:")).singleElement().asString().contains("has no value");
    assertThat(bad("labels: {a: {b: c}}")).hasSize(1);
    assertThat(bad("a: 1\n---\nb: 2")).hasSizeGreaterThanOrEqualTo(1);
    assertThat(bad("cluster: *x")).singleElement().asString().contains("undefined");
  }

  @PropertyTest(tries = 1_000)
  void any_text_is_read_or_refused_and_never_throws(Inputs inputs) {
    String text = inputs.get("text", Gen.strings(0, 255));
    assertThat(ConfigLoader.load("f", text, Map.of(), Map.of())).isNotNull();
  }

  @PropertyTest
  void durations_survive_their_way_as_text(Inputs inputs) {
    long millis = inputs.get("millis", Gen.longs(0, 1L << 40));
    assertThat(Scalars.duration(Durations.format(millis), 0, 1L << 40))
        .isEqualTo(new ValueType.Read.Good(millis));
  }

  private static WeftConfig config(String text) {
    return good(text, Map.of(), Map.of()).config();
  }

  @Test
  void aliases_resolve_in_scalars_lists_and_labels() {
    assertThat(config("name: &n a\ncluster: *n\nseeds: [*n]\nlabels: {*n : *n, <<: {a: x, b: y}}"))
        .isEqualTo(config("name: a\ncluster: a\nseeds: [a]\nlabels: {a: a, b: y}"));
  }

  @Test
  void common_spellings_mean_the_same_in_files_variables_and_flags() {
    assertThat(
            good(
                    "underlayMtu: 9000\nrelay: {enabled: False}\ndocker: {enabled: no}\ngossip: {tombstone: 2h15m}",
                    Map.of("WEFT_LOG_LEVEL", "WARN"),
                    Map.of("gossip.probeInterval", "2.5s"))
                .config())
        .isEqualTo(
            config(
                """
                underlayMtu: 9000B
                relay: {enabled: false}
                docker: {enabled: false}
                log: {level: warn}
                gossip: {tombstone: 135m, probeInterval: 2500ms}
                """));
  }

  @Test
  void settings_that_an_earlier_release_saved_are_ignored() {
    assertThat(good("esp: {alwaysUdp: true}\nownedTables: policy", Map.of(), Map.of()).config())
        .isEqualTo(ConfigLoader.defaults());
  }

  @Test
  void repeated_sections_and_untyped_labels_keep_their_released_meaning() {
    WeftConfig config =
        config(
            "esp: {port: 010}\nesp: {queues: 2}\nlabels: {a: 1, a: 1.10, b: null, c: , d: NO, <<: x}");
    assertThat(config.esp().port()).isEqualTo(10);
    assertThat(config.esp().queues()).isEqualTo(2);
    assertThat(config.labels())
        .isEqualTo(Map.of("a", "1.10", "b", "null", "c", "", "d", "NO", "<<", "x"));
  }

  @Test
  void errors_are_escaped_and_bounded() {
    assertThat(bad("\"\\e[2J\\n\": 1"))
        .containsExactly("weft.yaml:1: \\u001b[2J\\n: is not a known key");
    assertThat(bad("name: " + "x".repeat(50_000)).getFirst())
        .hasSizeLessThan(2_100)
        .contains("it must be");
    assertThat(bad("a: 1\n".repeat(500))).hasSize(101);
  }
}
