package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Links and gossip through relays, NATs and region gateways. */
@Tag("ci")
class ControlMeshTest {
  private static final String REGIONS =
      """
      hosts:
        - {name: eu1, region: eu, labels: {region-gateway: "true"}}
        - {name: eu2, region: eu, labels: {region-gateway: "true"}}
        - {name: eu3, region: eu}
        - {name: us1, region: us, labels: {region-gateway: "true"}}
        - {name: us2, region: us, labels: {region-gateway: "true"}}
        - {name: us3, region: us}
      links: [{between: [eu, us], latency: {median: 40ms, p99: 60ms}}]
      """;

  @Test
  void aHealthyClusterSendsNoRelayTraffic() {
    var fleet = new SteppedFleet("hosts: 4");
    fleet.until(30);
    assertThat(fleet.channels).contains("RAFT").doesNotContain("RELAY");
  }

  @Test
  void aChainRelaysOverSeveralHopsAndReturnsToDirect() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 5
            faults: [{at: 15s, for: 40s, partition: [[1, 2], [2, 3], [3, 4], [4, 5]]}]
            """);
    fleet.until(25);
    assertThat(fleet.via(1, 5)).containsExactly(2, 3, 4);
    assertThat(fleet.via(4, 2)).containsExactly(3);
    fleet.everyHostWrites();

    List<String> opened = fleet.events("link-relayed");
    fleet.until(44);

    assertThat(fleet.events("link-relayed")).isEqualTo(opened);

    fleet.until(75);
    assertThat(fleet.isDirect(1, 5)).isTrue();
    fleet.channels.clear();
    fleet.until(85);
    assertThat(fleet.channels).doesNotContain("RELAY");
    assertThat(fleet.events("member-failed")).isEmpty();
  }

  @Test
  void aHostThatDeclinesIsNeverARelay() {
    var fleet =
        new SteppedFleet(
            """
            hosts: [a, {name: b, config: {relay: {enabled: false}}}, c, d]
            faults:
              - {at: 15s, for: 100s, partition: [[1, 2, 3], [2, 3, 4]]}
              - {at: 30s, crash: {hosts: [3]}}
            """);
    fleet.until(29);
    assertThat(fleet.via(1, 4)).containsExactly(3);
    fleet.until(60);
    assertThat(fleet.via(1, 4)).isEmpty();
  }

  @Test
  void hostsBehindAnyNatNeedOneReachableMember() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 6
            nats:
              - {hosts: [2, 3]}
              - {hosts: [4], ports: random, timeout: 10s}
              - {hosts: [5], double: true}
              - {hosts: [6], udp: false}
            faults:
              - {at: 40s, rebind: {hosts: [4]}}
              - {at: 60s, for: 1s, crash: {hosts: [5]}}
            """);
    fleet.until(39);
    assertThat(fleet.isDirect(2, 3)).isTrue();
    assertThat(fleet.via(2, 6)).containsExactly(1);
    assertThat(fleet.events("member-failed")).isEmpty();
    fleet.until(80);
    fleet.everyHostWrites();
    assertThat(fleet.via(4, 5)).containsExactly(1);
    assertThat(fleet.voters()).contains(1).hasSize(3);
    assertThat(fleet.events("member-failed")).isEmpty();
  }

  @Test
  void votersMoveToHostsThatAllCanReach() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 6
            nats: [{hosts: [2]}, {hosts: [3]}]
            faults: [{at: 30s, for: 200s, partition: [[1, 2, 3, 4], [2, 3, 4, 5, 6]]}]
            """);
    fleet.until(50);
    assertThat(fleet.voters()).contains(1).doesNotContain(2, 3);
    fleet.until(90);
    assertThat(fleet.voters()).containsExactly(4, 5, 6);
  }

  @Test
  void regionsTalkOnlyThroughGatewaysAndSurviveLosingOne() {
    var fleet =
        new SteppedFleet(
            REGIONS
                + """
                faults:
                  - {at: 40s, for: 20s, isolate: {hosts: [eu1]}}
                  - {at: 80s, for: 100s, isolate: {hosts: [eu2]}}
                  - {at: 100s, for: 1s, crash: {hosts: [us3]}}
                """);
    fleet.until(30);
    fleet.contacts.clear();
    fleet.everyHostWrites();
    fleet.until(55);
    assertThat(fleet.via(3, 6)).hasSize(2).startsWith(2);
    fleet.until(115);
    assertThat(fleet.via(3, 6)).hasSize(2).startsWith(1);
    assertThat(fleet.contacts)
        .allMatch(pair ->
            Set.of(1, 2, 3).containsAll(pair)
                || Set.of(4, 5, 6).containsAll(pair)
                || Set.of(1, 2, 4, 5).containsAll(pair));
    assertThat(fleet.events("member-failed")).allMatch(e -> e.matches(".*(of eu|host )[12].*"));
  }

  @Test
  void aRegionWithoutGatewaysStaysConfinedUntilAnotherIsLabelled() {
    var fleet = new SteppedFleet(REGIONS + "faults: [{at: 30s, crash: {hosts: [us1, us2]}}]");
    fleet.until(90);
    assertThat(fleet.alive(3)).containsExactly(1, 2, 3);
    assertThat(fleet.core(6).problems()).anyMatch(p -> p.code().equals("no-region-gateway"));
    fleet.<SortedMap<String, String>>ask(
        6,
        reply ->
            new HostInput.ChangeLabels(
                new TreeMap<>(Map.of("region-gateway", "true")), List.of(), reply));
    fleet.until(115);
    assertThat(fleet.alive(3)).containsExactly(1, 2, 3, 6);
    assertThat(fleet.via(3, 6)).hasSize(1);
  }

  @Test
  @Tag("slow")
  void aSparseMeshReachesHostsBehindNatsAndFirewalls() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 12
            config: {mesh: {fullMeshLimit: 4}}
            nats: [{hosts: [8, 9]}, {hosts: [10], ports: random}, {hosts: [11], udp: false}]
            faults:
              - {at: 70s, for: 200s, block: {between: [[12], [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]], protocol: udp}}
            """);
    fleet.until(120);
    assertThat(fleet.core(10).links()).hasSizeLessThan(9);
    fleet.everyHostWrites();
    assertThat(fleet.alive(11)).hasSize(12);
    assertThat(fleet.events("member-failed")).isEmpty();
  }

  @Test
  void aSparseMeshHealsWhenOnlyOneSideCanDial() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 8
            config: {mesh: {fullMeshLimit: 4}}
            nats: [{hosts: [2, 3]}, {hosts: [4], udp: false}, {hosts: [5], udp: false}, {hosts: [6], udp: false}, {hosts: [7, 8]}]
            faults: [{at: 40s, for: 70s, partition: [[1, 2, 3, 7, 8], [4], [5], [6]]}]
            """);
    fleet.until(39);
    assertThat(fleet.events("member-failed")).isEmpty();
    fleet.until(140);
    assertThat(fleet.alive(4)).hasSize(8);
    fleet.everyHostWrites();
  }

  @Test
  @Tag("slow")
  void aLargeClusterFindsItsOnlyBridge() {
    var fleet =
        new SteppedFleet(
            """
            hosts: 44
            config: {mesh: {fullMeshLimit: 4}}
            faults: [{at: 40s, for: 200s, partition: [%s, %s]}]
            """
                .formatted(
                    IntStream.rangeClosed(1, 22).boxed().toList(),
                    IntStream.rangeClosed(22, 44).boxed().toList()));
    fleet.until(85);
    for (int host : List.of(2, 11, 33, 44)) {
      assertThat(fleet.alive(host)).hasSize(44);
      fleet.createNetwork(host);
    }
  }

  /** Too many hosts for a route search to consider them all. */
  @Test
  @Tag("slow")
  void largeRegionsSurviveLosingAGateway() {
    StringBuilder yaml = new StringBuilder("hosts:\n");
    for (int host = 1; host <= 44; host++) {
      yaml.append(
          "  - {name: h%d, region: r%d, labels: {region-gateway: \"%s\"}}\n"
              .formatted(host, host % 2, host <= 4));
    }
    var fleet =
        new SteppedFleet(
            yaml
                + """
                nats: [{hosts: [43], udp: false}, {hosts: [44]}]
                config: {mesh: {fullMeshLimit: 4}}
                faults: [{at: 45s, for: 100s, pause: {hosts: [2]}}]
                """);
    fleet.until(44);
    fleet.contacts.clear();
    fleet.until(60);
    fleet.createNetwork(43);
    fleet.createNetwork(44);
    assertThat(fleet.events("member-failed")).isNotEmpty().allMatch(e -> e.contains("of h2:"));
    assertThat(fleet.contacts)
        .allMatch(pair ->
            Collections.max(pair) <= 4 || Collections.max(pair) % 2 == Collections.min(pair) % 2);
  }
}
