package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.agent.labels.LabelIndex;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.labels.DiscoveryQuery;
import io.weft.overlay.labels.Labelled;
import io.weft.overlay.labels.PrometheusTargets;
import io.weft.overlay.labels.TraefikConfig;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.vxlan.desired.PortRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Traefik's Docker provider cannot show: several hosts, upgrades and limits. */
final class DiscoveryTest {
  private static final String USERS = "http.middlewares.auth.basicauth.users=";

  private final HostWorld world;

  DiscoveryTest(@TempDir Path directory) {
    world = new HostWorld(1, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void longLabelsReachOtherHosts() {
    grow(2);
    String users = "u".repeat(16_384);
    SortedMap<String, String> labels = labels(USERS + users);

    attach(2, "late", fit(labels));
    assertThat(traefik(Map.of()).document().toString()).contains(users);
  }

  @Test
  void largeRecordsLeaveRoomForOtherEndpoints() {
    grow(1);
    for (int i = 0; i < 64; i++) {
      world.await(world.attaching(1, order("c" + i, labels(USERS + i + "u".repeat(16_000)))));
    }
    assertThat(world.get(1).core().localEndpoints()).hasSizeBetween(40, 49);
    attach(1, "small", labels(USERS + "u".repeat(7_000)));
  }

  @Test
  void replicasOfLargeRecordsAreBoundedToo() {
    grow(1);
    SortedMap<String, String> labels = labels(USERS + "€".repeat(13_000));
    for (int i = 0; i < 220; i++) {
      world.await(world.attaching(1, order("c" + i, labels)));
    }
    assertThat(world.get(1).core().localEndpoints()).hasSizeBetween(200, 215);
  }

  @Test
  void applicationsThatShareOnlyADefaultNameStayApart() {
    grow(3);
    String shop = attach(1, "app", labels("http.routers.shop.rule=Host(`shop`)"));
    String replica = attach(2, "app", labels("http.routers.shop.rule=Host(`shop`)"));
    String wiki = attach(3, "app", labels("http.routers.wiki.rule=Host(`wiki`)"));
    assertThat(servers("shop")).contains(shop, replica).doesNotContain(wiki);
    assertThat(servers("wiki")).contains(wiki).doesNotContain(shop, replica);

    world.get(3).crash();
    world.run(60_000);
    assertThat(servers("wiki")).contains(wiki).doesNotContain(shop, replica);
  }

  @Test
  void aDrainedReplicaLeavesTraefikAndPrometheusWithoutAWarning() {
    grow(2);
    SortedMap<String, String> labels = labels("http.routers.shop.rule=Host(`shop`)");
    labels.putAll(Map.of("prometheus.io/scrape", "true", "prometheus.io/port", "80"));
    String kept = attach(1, "app", labels);
    String drained = attach(2, "app", labels);
    assertThat(servers("shop")).contains(kept, drained);

    String id = world.get(2).core().ownRecords().getFirst().id();
    world.get(2).put(new ServiceInput.SetDrained(List.of(id), true, new Answer<>()));
    world.run(1_000);
    assertThat(servers("shop")).contains(kept).doesNotContain(drained);
    assertThat(traefik(Map.of()).rejections()).isEmpty();
    PrometheusTargets targets =
        PrometheusTargets.of(
            world.get(1).core().labelledEndpoints(LabelGroup.PROMETHEUS),
            DiscoveryQuery.parse(LabelGroup.PROMETHEUS, Map.of()),
            (_, value) -> value);
    assertThat(targets.groups()).flatMap(PrometheusTargets.Group::targets).containsExactly(kept);
  }

  @Test
  void whatAnotherProviderMayServeIsReportedUnlessItIsExpected() {
    grow(1);
    attach(1, "app", labels("http.routers.app.middlewares=auth@docker"));
    assertThat(traefik(Map.of()).document().toString()).contains("auth@docker");
    assertThat(traefik(Map.of()).rejections())
        .singleElement()
        .asString()
        .contains("no listed container defines");
    assertThat(traefik(Map.of("exclusive", List.of("false"))).rejections()).isEmpty();
    assertThat(traefik(Map.of("network", List.of("red"))).rejections())
        .singleElement()
        .asString()
        .contains("uses network blue");
    assertThat(traefik(Map.of("defaultRule", List.of(""))).document().toString())
        .doesNotContain("routers");
    assertThatThrownBy(() -> traefik(Map.of("defaultRule", List.of("{{ .Labels }}"))))
        .hasMessageContaining("can insert only");
  }

  @Test
  void constraintsFailClosedAndReportWhatTheyExclude() {
    grow(1);
    String open = attach(1, "open", labels("zone=public"));
    String closed = attach(1, "closed", labels("zone=private"));
    TraefikConfig config = constrained("!Label(`traefik.zone`, `private`)");
    assertThat(config.document().toString()).contains(open).doesNotContain(closed);
    assertThat(config.rejections()).singleElement().asString().contains("closed", "constraints");
    for (String unsafe : List.of("!(Label(`zone`, `private`))", "Label(`zone`, ``)")) {
      assertThatThrownBy(() -> constrained(unsafe)).hasMessageContaining("may omit the label");
    }
    for (String bad : List.of(" ", "(Label(`a`,`b`)", "Label(`a`,`b`) &", "LabelRegex(`a`,`(`)")) {
      assertThatThrownBy(() -> constrained(bad)).hasMessageStartingWith("constraints: ");
    }
  }

  private TraefikConfig constrained(String expression) {
    return traefik(Map.of("constraints", List.of(expression)));
  }

  private void grow(int hosts) {
    world.grown(hosts).submit(1, NetworkCommands.CreateNetwork.named("blue"));
    world.run(5_000);
  }

  private static SortedMap<String, String> labels(String setting) {
    String[] pair = setting.split("=", 2);
    return new TreeMap<>(Map.of("traefik.enable", "true", "traefik." + pair[0], pair[1]));
  }

  private SortedMap<String, String> fit(SortedMap<String, String> labels) {
    return MetadataBudget.fit(
            "0",
            new Metadata("c", labels, List.of(), List.of()),
            NetworkPolicies.NONE,
            List.of(),
            world.get(2).core().controller(LocalEndpoints.class).lifecycle().labelBudget())
        .labels();
  }

  private AttachOrder order(String name, SortedMap<String, String> labels) {
    String id = world.order("blue").id();
    return new AttachOrder(id, "blue", "/netns/" + id, "eth0", null, name, labels);
  }

  /** Returns its address and port. */
  private String attach(int host, String name, SortedMap<String, String> labels) {
    EndpointRecord record =
        world.await(world.attaching(host, order(name, labels))).granted().record();
    world.run(5_000);
    return record.ips().getFirst().getHostAddress() + ":80";
  }

  private TraefikConfig traefik(Map<String, List<String>> parameters) {
    return new TraefikConfig(
        world.get(1).core().controller(LabelIndex.class).with(LabelGroup.TRAEFIK).stream()
            .map(DiscoveryTest::exposingPort)
            .toList(),
        DiscoveryQuery.parse(LabelGroup.TRAEFIK, parameters));
  }

  /** Only Docker's endpoints have ports. */
  private static Labelled exposingPort(Labelled source) {
    EndpointRecord e = source.endpoint();
    return new Labelled(
        source.host(),
        source.network(),
        new EndpointRecord(
            e.id(),
            e.name(),
            e.networkId(),
            e.vni(),
            e.ips(),
            e.mac(),
            e.labels(),
            e.fence(),
            List.of(),
            List.of(PortRange.parse("tcp/80"))),
        source.live());
  }

  private String servers(String router) {
    return at("http", "services", at("http", "routers", router, "service"));
  }

  private String at(String... path) {
    Object node = traefik(Map.of()).document();
    for (String key : path) {
      node = ((Map<?, ?>) node).get(key);
    }
    return node.toString();
  }
}
