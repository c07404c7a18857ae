package io.weft.chaos.sim.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.TopologyHostView;
import io.weft.node.api.view.TopologyView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersView;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.simulator.network.NatProfile;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Protocol;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterSnapshotTest {
  private final List<TopologyHostView> hosts = new ArrayList<>();
  private final List<TunnelView> tunnels = new ArrayList<>();
  private final List<ServiceView> services = new ArrayList<>();
  private List<String> voters = List.of("id1");
  private BiFunction<String, String, OptionalDouble> rtt = (_, _) -> OptionalDouble.of(1);

  private String host(String name, String region, String nat) {
    String id = "id" + (hosts.size() + 1);
    hosts.add(
        new TopologyHostView(
            id,
            name,
            true,
            new TreeMap<>(region == null ? Map.of() : Map.of("region", region)),
            true,
            nat,
            7942,
            false,
            List.of(),
            false));
    return id;
  }

  private void tunnel(String peer, String path, String mapping) {
    tunnels.add(
        new TunnelView(
            peer,
            "192.168.1.10",
            "user",
            "up",
            0,
            0,
            0,
            0,
            0,
            0,
            null,
            0,
            0,
            0,
            0,
            0,
            0,
            mapping,
            null,
            path,
            List.of(),
            path.equals("tls")));
  }

  /** Every snapshot must read back, and hold no ID or address. */
  private ClusterSnapshot snapshot() {
    ClusterSnapshot snapshot =
        ClusterSnapshot.of(
            new LiveCluster(
                "prod",
                "id1",
                FeatureLevel.SUPPORTED,
                new TopologyView(hosts, new TreeMap<>()),
                new VotersView(
                    voters.stream().map(id -> new VoterView(id, "unknown", 0, true)).toList(),
                    1L,
                    voters.getFirst(),
                    new VoterPolicyView(List.of(), null, 600_000),
                    false,
                    0),
                tunnels,
                List.of(
                    new NetworkView(
                        "shop_default",
                        "n",
                        1,
                        null,
                        "fd00::/64",
                        1400,
                        24,
                        null,
                        "overlay",
                        false,
                        "hidden",
                        null,
                        null)),
                List.of(),
                services,
                rtt));
    assertThat(Scenarios.parse("prod.yaml", snapshot.yaml()))
        .isInstanceOfSatisfying(
            ScenarioResult.Valid.class,
            valid -> assertThat(valid.scenario()).isEqualTo(snapshot.scenario()));
    assertThat(snapshot.yaml()).doesNotContain("id1", "198.51.", "fd00");
    return snapshot;
  }

  @Test
  void namesSurviveWhereTheyAreUnambiguousAndTheLeaderFounds() {
    host("42", "Zürich: \"west\"", null);
    host("4f2a", "db", null);
    host("db", null, null);
    host("db", null, null);
    voters = List.of(host("z", null, null), "id2", "id4");
    Scenario scenario = snapshot().scenario();
    assertThat(scenario.hosts())
        .extracting(ScenarioHost::name)
        .containsExactly("z", "host-42", "4f2a", "db", "db.2");
    assertThat(scenario.hosts())
        .extracting(host -> host.allLabels().get("region"))
        .containsExactly(null, "Zürich: \"west\"", "db", null, null);
    assertThat(((Work.SetVoters) scenario.workload().getFirst()).hosts()).containsExactly(1, 3, 5);
  }

  @Test
  void natsAreClassifiedByTheirMappingsAndAGuessIsReported() {
    host("a", null, null);
    tunnel(host("b", null, "198.51.100.1"), "direct", "198.51.100.1:1024");
    tunnel(host("c", null, "198.51.100.1"), "direct", "198.51.100.1:7942");
    tunnel(host("d", null, "198.51.100.2"), "direct", "198.51.100.2:40000");
    tunnel(host("e", null, "198.51.100.3"), "tls", null);
    host("f", null, "198.51.100.4");
    assertThat(snapshot().scenario().nats())
        .containsExactly(
            new NatProfile(List.of(2, 3), false, false, true, 30_000),
            new NatProfile(List.of(4), true, false, true, 30_000),
            new NatProfile(List.of(5), true, false, false, 30_000),
            new NatProfile(List.of(6), true, false, true, 30_000));
    assertThat(snapshot().warnings()).singleElement().asString().contains("NATs of f;");
    assertThat(ClusterSnapshot.warningsIn(snapshot().yaml())).isEqualTo(snapshot().warnings());
  }

  @Test
  void failedHostsAndBrokenLinksBecomePermanentFaults() {
    host("a", null, null);
    hosts.add(
        new TopologyHostView(
            "id2", "b", true, new TreeMap<>(), true, null, 7942, false, List.of("id1"), false));
    hosts.add(
        new TopologyHostView(
            "id3", "c", false, new TreeMap<>(), true, null, 0, false, List.of(), false));
    List<List<Integer>> pair = List.of(List.of(2), List.of(1));
    assertThat(snapshot().scenario().faults())
        .containsExactly(
            new FaultSpec(30_000, 0, List.of(3), new Effect.Crash(true, false)),
            new FaultSpec(30_000, 0, new Effect.Block(pair, Protocol.TCP)),
            new FaultSpec(30_000, 0, new Effect.Block(pair, Protocol.UDP)));
  }

  @Test
  void onlyUsableBackendsArePlaced() {
    List<BackendView> backends =
        Stream.of("drained", "healthy", "unhealthy")
            .map(state ->
                new BackendView(
                    "e", "e", "fd00::1", host(state, null, null), state, 1, true, null, null))
            .toList();
    services.add(
        new ServiceView("web", "shop_default", "fd00::2", null, null, null, backends, null));
    services.add(new ServiceView("vip", "shop_default", "fd00::3", "id3", null, null, null, null));
    services.add(new ServiceView("idle", "shop_default", "fd00::4", null, null, null, null, null));
    assertThat(snapshot().scenario().workload())
        .filteredOn(Work.Attach.class::isInstance)
        .extracting(step -> ((Work.Attach) step).hosts())
        .containsExactly(List.of(2), List.of(3));
    assertThat(snapshot().warnings()).singleElement().asString().endsWith("idle");
  }

  @Test
  void aLargeClusterSamplesRoundTripsByRegion() {
    IntStream.rangeClosed(1, 300).forEach(i -> host("h" + i, i < 100 ? "eu" : "us", null));
    AtomicInteger requests = new AtomicInteger();
    rtt =
        (a, b) -> {
          requests.incrementAndGet();
          return OptionalDouble.of((a.length() == 5) == (b.length() == 5) ? 2 : 80);
        };
    Scenario scenario = snapshot().scenario();
    assertThat(requests).hasValueLessThan(100);
    assertThat(scenario.network().latencyMedianMicros()).isEqualTo(1_000);
    assertThat(scenario.links())
        .extracting(link -> link.network().latencyMedianMicros())
        .containsExactly(40_000L);
  }

  @Test
  void aSmallClusterKeepsAnOutlyingPair() {
    List.of("a", "b", "c").forEach(name -> host(name, null, null));
    rtt = (a, _) -> OptionalDouble.of(a.equals("id2") ? 60 : 1);
    assertThat(snapshot().scenario().links())
        .extracting(link -> link.a() + link.b())
        .containsExactly("bc");
  }

  @Test
  void whatCannotBeSimulatedIsRefused() {
    assertThatThrownBy(this::snapshot).hasMessageContaining("not received the registry");
    host("a", null, "198.51.100.1");
    assertThatThrownBy(this::snapshot).hasMessageContaining("every admin host is behind a NAT");
    voters = List.of("id1", host("b", null, null));
    assertThatThrownBy(this::snapshot).hasMessageContaining("voters are changing");
    IntStream.range(0, 1999).forEach(i -> host("h" + i, null, null));
    assertThatThrownBy(this::snapshot).hasMessageContaining("2001 hosts");
  }

  @Test
  void aWorkerStaysOneSoThatItCannotReplaceAVoter() {
    host("a", null, null);
    hosts.add(
        new TopologyHostView(
            "id2", "b", true, new TreeMap<>(), true, null, 7942, false, List.of(), true));
    assertThat(snapshot().scenario().hosts())
        .extracting(ScenarioHost::isAdmin)
        .containsExactly(true, false);
  }
}
