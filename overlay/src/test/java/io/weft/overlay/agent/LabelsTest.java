package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.agent.labels.LabelIndex;
import io.weft.overlay.agent.services.ServiceController;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.labels.DiscoveryQuery;
import io.weft.overlay.labels.TraefikConfig;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.vxlan.desired.Bandwidth;
import io.weft.vxlan.desired.DeviceNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Labels on whole control planes, in virtual time. Hosts 1 and 2 are admins, and host 3 is a
 * worker.
 */
final class LabelsTest {
  private static final String WEB = "name=web ports=80 publish=8000";
  private static final String SITE =
      "enable=true http.routers.site.rule=Host(`a`) http.services.site.loadbalancer.server.port=80";

  private final HostWorld world;

  LabelsTest(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(2);
    world.joinedAs(3, Grant.WORKER);
    world.submit(1, NetworkCommands.CreateNetwork.named("blue"));
    world.submit(1, new NetworkCommands.UpdateNetwork("blue", true));
    world.run(5_000);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aLabelCapsAServicesConnections() {
    start(1, LabelGroup.SERVICE, WEB + " max-connections=50");
    assertThat(services().getFirst().balancing().maxConnections()).isEqualTo(50);
  }

  @Test
  void aServiceFollowsItsContainersAndKeepsItsAddress() {
    EndpointRecord first = start(1, LabelGroup.SERVICE, WEB);
    Service created = services().getFirst();
    EndpointRecord second = start(2, LabelGroup.SERVICE, WEB + " algorithm=source-hash");
    assertThat(services()).containsExactly(created);
    assertThat(problems(2)).contains("defines service 'web' differently");
    stop(1, first);
    assertThat(services().getFirst().address()).isEqualTo(created.address());
    assertThat(services().getFirst().balancing().algorithm().label()).isEqualTo("source-hash");
    assertThat(problems(2)).isEmpty();

    world.get(2).crash();
    world.run(60_000);
    world.get(3).crash(); // or it would pass on the records of host 2
    world.get(1).restart();
    world.run(60_000);
    assertThat(services()).as("its containers may still run").hasSize(1);
    assertThat(problems(1)).contains("are kept");
    world.get(2).start();
    world.run(20_000);
    stop(2, second);
    assertThat(services()).hasSize(1);
    world.run(40_000);
    assertThat(services()).isEmpty();
  }

  @Test
  void aCanaryOnAnAdminBringsItsSplitAndTakesItAlong() {
    start(1, LabelGroup.SERVICE, WEB);
    EndpointRecord canary = start(2, LabelGroup.SERVICE, WEB + " split=version=a:9,b:1");
    start(3, LabelGroup.SERVICE, WEB + " split=version=a:0,b:1");
    assertThat(services().getFirst().balancing().split()).hasToString("version=a:9,b:1");
    assertThat(problems(1)).doesNotContain("differently");
    assertThat(problems(3)).contains("needs the admin role", "does not limit its traffic");
    List<Problem> problems = new ArrayList<>();
    world.get(1).core().controller(ServiceController.class).problems(problems::add);
    assertThat(problems.toString()).contains("backends that its split does not list");

    stop(2, canary);
    assertThat(services().getFirst().balancing().split()).isNull();
  }

  @Test
  void aKilledAgentKeepsItsServersAndEndpointsWhileItCouldRestart() {
    start(1, LabelGroup.TRAEFIK, SITE);
    EndpointRecord server = start(2, LabelGroup.TRAEFIK, SITE);
    world.network.refusesDials = true;
    world.get(2).crash();
    world.run(4_000);
    assertThat(world.get(1).core().members()).anyMatch(member -> !member.present());
    assertThat(traefik().document().toString()).contains(url(server));
    assertThat(world.get(1).core().liveEndpoints().get(world.get(2).id)).hasSize(1);
    world.run(3_000);
    assertThat(traefik().document().toString()).doesNotContain(url(server));
  }

  @Test
  void aWorkerNeitherCreatesNorChangesNorKeepsAService() {
    start(3, LabelGroup.SERVICE, WEB);
    assertThat(services()).isEmpty();
    EndpointRecord admin = start(2, LabelGroup.SERVICE, "name=web ports=80");
    assertThat(services().getFirst().balancing().publishes()).isFalse();
    assertThat(problems(3)).contains("needs the admin role");
    assertThat(problems(1) + problems(2)).isEmpty();
    assertThat(world.get(1).core().controller(ServiceController.class).backends("web")).hasSize(2);
    stop(2, admin);
    world.run(40_000);
    assertThat(services()).isEmpty();
  }

  @Test
  void labelsWithoutEffectAreReported() {
    ServiceSpec spec =
        ServiceOptions.parse(
            new LabelSelector(new TreeMap<>(Map.of("a", "b"))),
            Map.of("ports", "80", "publish", "8000"));
    world.submit(1, new ServiceCommands.CreateService("manual", "blue", null, spec));
    assertReported(WEB, "'manual' already publishes");
    assertReported("name=manual ports=81", "does not come from labels");
    assertReported("name=web port=80", "unknown label weft.service.port");
    assertReported(
        "name=web ports=80 health=/?secret", "weft.service.health is not a health check");
    assertReported("ports=80", "weft.service.name is missing");
    assertReported("name=web ports=80 publish=7941", "Weft's own");
    world.submit(1, new NetworkCommands.UpdateNetwork("blue", false));
    assertReported("name=web ports=80", "weft network update blue --label-services");
    assertThat(services()).extracting(Service::spec).containsExactly(spec);
  }

  @Test
  void aWorkerChangesNothingInTraefikUntilAnAdminAdmitsIt() {
    EndpointRecord admin = start(2, LabelGroup.TRAEFIK, SITE);
    Object before = traefik().document();
    assertThat(before.toString()).contains("rule=Host(`a`)", url(admin));
    EndpointRecord worker =
        start(
            3,
            LabelGroup.TRAEFIK,
            SITE
                + " http.routers.site.priority=9 http.routers.mine.rule=Host(`a`) http.services.site.loadbalancer.server.url=http://elsewhere http.services.site.loadbalancer.server.weight=99");
    assertThat(traefik().document()).isEqualTo(before);
    assertThat(traefik().rejections()).hasSize(3);
    start(1, LabelGroup.TRAEFIK, SITE + " weft.workers=true");
    assertThat(traefik().document().toString())
        .contains(url(worker))
        .doesNotContain("priority", "mine", "elsewhere", "weight");
  }

  @Test
  void aWorkerCanDrainItsReplicaFromTraefik() {
    EndpointRecord admin = start(1, LabelGroup.TRAEFIK, SITE + " weft.workers=true");
    EndpointRecord worker = start(3, LabelGroup.TRAEFIK, SITE);
    assertThat(traefik().document().toString()).contains(url(admin), url(worker));
    world.get(3).put(new ServiceInput.SetDrained(List.of(worker.id()), true, new Answer<>()));
    world.run(1_000);
    assertThat(traefik().document().toString()).contains(url(admin)).doesNotContain(url(worker));
  }

  @Test
  void traefikGetsNeitherConflictsNorFailedHostsNorPartsOfLabels() {
    EndpointRecord kept = start(1, LabelGroup.TRAEFIK, SITE);
    EndpointRecord lost = start(2, LabelGroup.TRAEFIK, SITE.replace("`a`", "`b`"));
    assertThat(traefik().document().toString()).doesNotContain("routers");
    world.get(2).crash();
    world.run(60_000);
    EndpointRecord large =
        start(
            1,
            LabelGroup.TRAEFIK,
            SITE + " http.routers.site.middlewares=" + "auth,".repeat(4_000));
    assertThat(traefik().document().toString())
        .contains("Host(`a`)", url(kept))
        .doesNotContain(url(lost), url(large));
    assertThat(traefik().rejections()).singleElement().asString().contains("too large");
  }

  @Test
  void aLabelReplacesTheDefaultButAnImageOnlyLowersIt() {
    EndpointRecord own = start(2, "weft.", "ingress-bandwidth=unlimited egress-bandwidth=9k");
    EndpointRecord image = start(2, "weft.image.", "ingress-bandwidth=2k egress-bandwidth=9k");
    assertThat(limits(image)).isEqualTo(new Bandwidth(2_000, 9_000));
    assertThat(problems(2)).isEmpty();
    EndpointRecord wrong =
        start(
            2,
            "weft.",
            "ingress-bandwith=1k egress-bandwidth=fast image.ingress-bandwidth=0 weight=x");
    world.submit(
        1,
        new NetworkCommands.UpdateNetwork(
            "blue",
            NetworkSettings.NONE
                .parse(NetworkSetting.INGRESS_BANDWIDTH, "5k")
                .parse(NetworkSetting.EGRESS_BANDWIDTH, "6k")));
    world.run(5_000);
    var expected =
        List.of(new Bandwidth(0, 9_000), new Bandwidth(2_000, 6_000), new Bandwidth(5_000, 6_000));
    assertThat(Stream.of(own, image, wrong).map(this::limits)).isEqualTo(expected);

    world.get(1).crash();
    world.get(3).crash();
    world.get(2).plan = null;
    world.get(2).restart();
    for (int i = 0; i < 1_000 && world.get(2).plan == null; i++) {
      world.run(1);
    }
    assertThat(Stream.of(own, image, wrong).map(this::limits))
        .as("the first plan")
        .isEqualTo(expected);
    assertThat(problems(2))
        .contains(
            wrong.name(),
            "did you mean 'weft.ingress-bandwidth'?",
            "not 'fast'",
            "weft.weight must be");
    stop(2, wrong);
    assertThat(problems(2)).isEmpty();
  }

  private Bandwidth limits(EndpointRecord endpoint) {
    return world
        .get(2)
        .plan
        .networks()
        .getFirst()
        .portsByDevice()
        .get(DeviceNames.port(endpoint.id()))
        .bandwidth();
  }

  private void assertReported(String labels, String problem) {
    EndpointRecord endpoint = start(1, LabelGroup.SERVICE, labels);
    assertThat(problems(1)).contains(problem);
    stop(1, endpoint);
    assertThat(problems(1)).isEmpty();
  }

  private EndpointRecord start(int host, LabelGroup group, String settings) {
    return start(host, group.prefix(), settings);
  }

  private EndpointRecord start(int host, String prefix, String settings) {
    SortedMap<String, String> all = new TreeMap<>();
    Stream.of(settings.split(" ", -1))
        .map(pair -> pair.split("=", 2))
        .forEach(pair -> all.put(prefix + pair[0], pair[1]));
    String id = world.order("blue").id();
    Metadata fitted =
        MetadataBudget.fit(
            id,
            new Metadata("c" + id, all, List.of(), List.of()),
            NetworkPolicies.NONE,
            List.of(),
            world.get(host).core().controller(LocalEndpoints.class).lifecycle().labelBudget());
    AttachOrder order =
        new AttachOrder(id, "blue", "/netns/" + id, "eth0", null, fitted.name(), fitted.labels());
    EndpointRecord endpoint = world.await(world.attaching(host, order)).granted().record();
    world.run(5_000);
    return endpoint;
  }

  private void stop(int host, EndpointRecord endpoint) {
    world.await(world.detaching(host, endpoint.id())).granted();
    world.run(5_000);
  }

  private static String url(EndpointRecord endpoint) {
    return "http://" + endpoint.ips().getFirst().getHostAddress() + ":80";
  }

  private TraefikConfig traefik() {
    return new TraefikConfig(
        world.get(1).core().controller(LabelIndex.class).with(LabelGroup.TRAEFIK),
        DiscoveryQuery.parse(LabelGroup.TRAEFIK, Map.of()));
  }

  private List<Service> services() {
    return world.get(1).core().registry().services();
  }

  private String problems(int host) {
    return world.get(host).core().problems().stream()
        .filter(p -> p.code().contains("labels"))
        .map(Problem::message)
        .collect(Collectors.joining());
  }
}
