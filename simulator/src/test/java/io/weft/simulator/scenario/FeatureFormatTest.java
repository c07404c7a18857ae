package io.weft.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FeatureFormatTest {
  private static ScenarioResult parse(String step) {
    return Scenarios.parse(
        "test.yaml",
        """
        hosts: 3
        workload:
          - {at: 1s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
          - {at: 5s, %s}
        """
            .formatted(step));
  }

  private static Work step(String text) {
    Scenario scenario = ((ScenarioResult.Valid) parse(text)).scenario();
    assertThat(
            ((ScenarioResult.Valid) Scenarios.parse("again", Scenarios.write(scenario))).scenario())
        .isEqualTo(scenario);
    return scenario.workload().getLast();
  }

  @Test
  void aPolicyIsolatesIngressUnlessItHasOnlyEgress() {
    var closed = new FeatureWork.ApplyPolicy(5_000, "p", "blue", new TreeMap<>(), List.of(), null);
    assertThat(step("applyPolicy: {name: p, network: blue, select: {}}")).isEqualTo(closed);
    var rule =
        new FeatureWork.Rule(new TreeMap<>(Map.of("a.b/c", "x, y")), null, List.of("tcp/80"));
    assertThat(
            step(
                "applyPolicy: {name: p, network: blue, select: {}, egress: [{to: {a.b/c: 'x, y'}, ports: [80/TCP]}]}"))
        .isEqualTo(closed.with(null, List.of(rule)));
  }

  @Test
  void aServiceNeedsOnlyItsNameAndNetwork() {
    assertThat(step("createService: {name: web, network: blue}"))
        .isEqualTo(new Work.CreateService(5_000, "web", "blue"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          applyPolicy: {name: p, network: blue} | is missing
          applyPolicy: {name: p, network: blue, select: app=db} | labels such as
          applyPolicy: {name: p, network: blue, select: {}, allow: [null]} | a list of rules
          applyPolicy: {name: p, network: blue, select: {}, allow: [{from: null}]} | labels such as
          applyPolicy: {name: p, network: blue, select: {}, allow: [{ports: [80]}]} | a port such as
          applyPolicy: {name: p, network: blue, select: {}, egress: [{to: {}, cidr: 10.0.0.0/8}]} | split the rule
          applyPolicy: {name: p, network: blue, select: {}, egress: [{to: {}, domain: a.example}]} | split the rule
          applyPolicy: {name: p, network: blue, select: {}, egress: [{domain: a.*.example}]} | a domain such as
          applyPolicy: {name: p, network: blue, select: {}, egress: [{domain: null}]} | a domain such as
          applyPolicy: {name: p, network: blue, select: {}, egress: [{private: [10.0.0.0/8]}]} | only valid with
          resolve: {network: blue, name: a.example, subnet: 192.0.2.0/24} | no applyPolicy step
          drainBackends: {name: web, network: blue, hosts: [1]} | no createService step
          attach: {network: blue, ip: 10.32.0.9} | is for one endpoint
          dnsRecord: {network: blue, name: a.example} | is missing
          limitBandwidth: {network: blue, egress: fast} | a rate from
          attach: {network: blue, labels: {weft.egress-bandwidth: 1mb}} | a rate from
          declareRoute: {network: blue, subnet: 10.32.1.0/24, hosts: [1]} | overlaps the network
          removePolicy: {name: p, network: blue} | no applyPolicy step
          attach: {network: blue, labels: {weft.weight: 0}} | not simulated
          createService: {name: web, network: blue, maxFails: 0} | from 1 to 100
          until: 2s, failBackends: {network: blue, hosts: [1]} | from 5s
          advertiseRoute: {network: blue, subnet: 10.0.0.0/8, hosts: [1]} | overlaps the network
          advertiseRoute: {network: blue, subnet: lan, hosts: [1]} | an IPv4 subnet
          """)
  void aBadStepGetsOneErrorOnItsLine(String step, String message) {
    assertThat(((ScenarioResult.Invalid) parse(step)).errors())
        .singleElement()
        .satisfies(error -> {
          assertThat(error.line()).isEqualTo(4);
          assertThat(error.message()).contains(message);
        });
  }
}
