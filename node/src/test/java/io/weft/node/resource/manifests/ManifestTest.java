package io.weft.node.resource.manifests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.ManifestFile;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyAdmission;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** From text to the registry's state machine and back. */
final class ManifestTest extends ManifestRig {
  private static final String BLUE = "networks: [{name: blue, subnet: 10.1.0.0/16}]\n";
  private static final String EVERYTHING =
      """
      networks:
        - {name: automatic, ingress-bandwidth: 1.5Mi, egress-bandwidth: unlimited}
        - {name: blue, subnet: 10.32.0.0/16, subnet6: "fd00:1::/64", vni: 7, mtu: 1300, host-block: /26,
           reserve: 10.32.255.0/24, compose-key: default, label-services: yes, docker-interfaces: one}
        - {name: closed, kind: internal, subnet: 10.90.0.0/16, subnet6: "fd00:90::/64", ip-range: 10.90.8.0/29,
           ip-range6: "fd00:90::/112", aux-addresses: {nas: 10.90.8.2, "no": 10.90.0.9}, aux-addresses6: {nas: "fd00:90::2"}}
      services:
        - {name: address, network: blue}
        - {name: web, network: blue, ip: 10.32.255.0, select: {app: "no", v: 1.10, "a\\nb": "é: #"},
           ports: ["80:8080", 53/udp], publish: ["8000:80", "[2001:db8::7]:53:53/udp"], preserve-client: true,
           algorithm: source-hash, health: "http:81/a,b", health-interval: 1m30s, health-timeout: 2s,
           max-fails: 3, eject-time: 0, split: "version=stable:90,1.10:10"}
      policies:
        - {name: db, network: blue, audit: true, select: {},
           allow: [{}, {from: {}, ports: [icmp]}, {cidr: 0.0.0.0/0}, {cidr: "::/0"}]}
        - {name: sealed, network: blue, select: {a: b}, allow: [], egress: []}
        - {name: ci, network: blue, select: {app: ci}, egress: [{to: {}}, {cidr: "::/0"}, {domain: A.example.},
           {domain: [example.com, "*.example.com"], private: 10.0.0.0/8, ports: [tcp/443]}]}
      routes:
        - {network: blue, subnet: 192.168.1.0/24, host: h2, metric: 0, masquerade: false}
      dns:
        - {network: blue, name: "*.Apps.example.", type: cname, values: web}
        - {network: blue, name: "no", type: TXT, values: [1.10, "null", " é: #\\"\\n"]}
        - {network: blue, name: _db._tcp, type: SRV, values: ["db:5432", 1 2 3 web]}
        - {network: blue, name: redis, type: SCOPE, values: host}
        - {network: blue, name: shop.example, type: FORWARD, values: default}
        - {network: blue, name: shop.example, type: CAA, values: 0 issue ca.example}
        - {network: closed, name: corp, type: FORWARD, values: ["[fd00::1]:54", 192.0.2.1]}
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: out, namespace: closed}
      spec: {egress: [{to: [{podSelector: {}, namespaceSelector: {}}], ports: [{port: http}, {protocol: UDP}]}]}
      """;

  @Test
  void anExportRebuildsTheClusterAndASecondApplyChangesNothing() throws Exception {
    assertThat(apply(EVERYTHING)).hasSize(1);
    assertThat(apply(EVERYTHING)).isEmpty();
    String exported = export();
    assertThat(exported).contains("version=1.10:10,stable:90", "10.90.8.0/29", "fd00:90::2");
    assertThat(apply(exported)).isEmpty();
    emptyCluster();
    apply(exported);
    assertThat(apply(EVERYTHING)).isEmpty();
    assertThat(export()).isEqualTo(exported);
    assertThat(registry.networks()).extracting(Network::id).hasSize(3).doesNotHaveDuplicates();
    apply("networks: []");
    assertThat(Inventory.of(registry, Map.of()).resources()).isEmpty();
    assertThat(registry.owners()).isEmpty();
  }

  @Test
  void aNetworkSwitchesItsInterfacesAndKind() throws Exception {
    apply(BLUE);
    assertThat(export()).contains("docker-interfaces: hidden");
    String one = BLUE.replace("}", ", docker-interfaces: one}");
    assertThat(warnings("default", one)).contains("when it next starts");
    apply(one);
    apply(one.replace("}", ", kind: internal}"));
    assertThat(export()).contains("kind: internal", "docker-interfaces: one");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "label-services: true",
        "docker-interfaces: one",
        "kind: internal",
        "ingress-bandwidth: 1M",
        "egress-bandwidth: 1M"
      })
  void aDeletedSettingReturnsToItsDefault(String line) throws Exception {
    prune = false;
    apply(BLUE);
    String plain = export();
    apply(BLUE.replace("}", ", " + line + "}"));
    assertThat(export()).isNotEqualTo(plain);
    assertThat(apply(BLUE)).hasSize(1);
    assertThat(export()).isEqualTo(plain);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "subnet: 172.20.0.0/16",
        "vni: 7",
        "mtu: 1300",
        "host-block: 26",
        "compose-key: shop"
      })
  void aDeletedSettingThatCannotChangeIsRefused(String line) throws Exception {
    apply("networks: [{name: blue, " + line + "}]");
    assertThatThrownBy(() -> apply("networks: [{name: blue}]"))
        .hasMessageContaining(line.replace(":", " cannot change from") + " to its default");
  }

  @Test
  void whatTheClusterChoseStaysAndSoDoesAResourceWithoutPrune() throws Exception {
    String blue = "networks: [{name: blue}]\n";
    apply(blue + services(8000));
    assertThat(apply(blue + services(8000))).isEmpty();
    prune = false;
    assertThat(apply(blue)).isEmpty();
    assertThat(warnings("default", blue))
        .contains(
            "no file declares service s0, which stays in force from an earlier apply; --prune removes it");
  }

  @Test
  void eachBandwidthDefaultChangesOnItsOwn() throws Exception {
    apply("networks: [{name: blue, ingress-bandwidth: 10M}]");
    apply("networks: [{name: blue, ingress-bandwidth: 10M, egress-bandwidth: 1Gbit}]");
    assertThat(export()).contains("ingress-bandwidth: \"10mbit", "egress-bandwidth: \"1gbit");
    apply("networks: [{name: blue, ingress-bandwidth: 0, egress-bandwidth: 1Gbit}]");
    assertThat(export()).contains("egress-bandwidth").doesNotContain("ingress-bandwidth");
    assertThatThrownBy(() -> apply("networks: [{name: p, kind: pool, egress-bandwidth: 1M}]"))
        .hasMessageContaining("no interfaces to limit");
    assertThatThrownBy(() -> apply("networks: [{name: blue, egress-bandwidth: 10}]"))
        .hasMessageContaining("from 1kbit");
  }

  @Test
  void aRoutedNetworkCannotBecomeInternal() throws Exception {
    for (String use :
        List.of(services(8000), "routes: [{network: blue, subnet: 192.168.1.0/24, host: h}]")) {
      apply(BLUE + use);
      assertThatThrownBy(() -> apply(BLUE.replace("}", ", kind: internal}") + use))
          .hasMessageContaining("has routes or published services");
    }
  }

  @Test
  void anAdoptedRecordChangesItsTypeInOneBatch() throws Exception {
    String record = BLUE + "dns:\n- network: blue\n  name: db\n  type: ";
    createByHand(record + "A\n  values: [192.0.2.1, 192.0.2.2]");
    assertThat(warnings("default", BLUE)).contains("dns blue/db/A is unmanaged", "weft dns rm");
    assertThat(apply(record + "A\n  values: [192.0.2.2, 192.0.2.1]")).isEmpty();
    assertThatThrownBy(() -> apply(record + "A\n  values:\n  - 192.0.2.1\n  - web"))
        .hasMessageContaining("f:8: 'web' is not an IP address");
    adopt = true;
    apply(record + "A\n  values: [192.0.2.1]");
    assertThat(export()).doesNotContain("192.0.2.2");
    assertThat(apply(record + "CNAME\n  values: [web]")).hasSize(1);
    assertThat(export()).contains("type: CNAME").doesNotContain("type: A");
    apply(BLUE);
    assertThat(export()).doesNotContain("dns");
  }

  @Test
  void onlyALoopThatRemainsIsRefused() throws Exception {
    String wildcard =
        BLUE + "dns:\n- {network: blue, name: '*.corp', type: CNAME, values: lb.corp}\n";
    String target = "- {network: blue, name: lb.corp, type: %s, values: 192.0.2.1}\n";
    assertThatThrownBy(() -> apply(wildcard)).hasMessageContaining("would loop");
    assertThat(apply(wildcard + target.formatted("A"))).hasSize(1);
    assertThat(apply(wildcard + target.formatted("FORWARD"))).hasSize(1);
    assertThatThrownBy(() -> apply(wildcard)).hasMessageContaining("would loop");
    assertThat(apply(BLUE)).hasSize(1);
  }

  @Test
  void aMistakeNamesItsLine() {
    String service = "services:\n- name: a\n  network: b\n  select: {a: b}\n  ports: [80]\n  ";
    Map.of(
            "netwroks: []",
            "f:1: unknown key 'netwroks'",
            "networks:\n- name: a\n  subnet: 10.0.0.0/33",
            "f:3: ",
            "networks:\n- name: a\n- name: a",
            "f:3: network a is already declared at f:2",
            "networks: []\nnetworks: []",
            "f:2: 'networks' is already set",
            service + "algorithm: random",
            "f:6: 'random' is not an algorithm",
            service + "eject-time: 5",
            "f:6: eject-time must be a duration",
            "services:\n- {name: a, network: b, ports: [80]}",
            "f:2: a service needs the key 'select'",
            "{apiVersion: v1, kind: Service}",
            "f:1: kind 'Service' is not supported",
            "# nothing",
            "the input is empty")
        .forEach(
            (text, error) -> assertThatThrownBy(() -> apply(text)).hasMessageStartingWith(error));
  }

  @Test
  void whatTheRegistryWouldRefuseIsFoundBeforeAnyCommand() throws Exception {
    apply(BLUE);
    Map.of(
            BLUE.replace("10.1", "10.2"),
            "subnet cannot change from 10.1.0.0/16",
            BLUE.replace("}", ", ip-range: 10.1.8.0/24}"),
            "ip-range cannot change from none to 10.1.8.0/24",
            BLUE + services(8000, 8000),
            "service s1: service 's0' already publishes port 8000",
            BLUE + "routes: [{network: blue, subnet: 10.1.2.0/24, host: h}]",
            "overlaps network blue",
            BLUE + "policies: [{name: p, network: red, select: {}}]",
            "no network 'red'",
            services(8000),
            "would also remove service s0")
        .forEach((text, error) ->
            assertThatThrownBy(() -> plan("default", text)).hasMessageContaining(error));
  }

  @Test
  void aBatchThatLosesARaceChangesNothing() throws Exception {
    apply("networks: [{name: automatic, subnet: 10.39.0.0/16, label-services: true}]");
    RegistryCommand batch = plan("default", EVERYTHING).getFirst();
    submit(
        new NetworkCommands.CreateNetwork("lan", IpPrefix.parse("192.168.1.0/24"), null, 0, 0, 0));
    String before = export();
    assertThat(submit(batch)).isInstanceOf(CommandResult.Refused.class);
    assertThat(export()).isEqualTo(before);
    assertThat(registry.changes()).isEmpty();
    assertThat(registry.owners()).hasSize(1);

    submit(new NetworkCommands.RemoveNetwork("lan"));
    RegistryState restarted = RegistryState.restore(registry.snapshot());
    assertThat(submit(batch)).isInstanceOf(CommandResult.Done.class);
    restarted.apply(index, 0, encode(batch));
    assertThat(restarted.stateHash()).isEqualTo(registry.stateHash());
  }

  @Test
  void pruningSparesWhatThisOwnerDidNotCreate() throws Exception {
    apply(BLUE + services(8000, 8001));
    ServiceSpec spec = registry.services().getFirst().balancing();
    submit(new ServiceCommands.RemoveService("s0"));
    submit(new ServiceCommands.CreateService("s0", "blue", null, spec));
    submit(plan("other", "{name: p, network: blue, select: {}}").getFirst());
    apply(BLUE + services(9000, 8001));
    assertThatThrownBy(() -> plan("other", services(9000, 9001)))
        .hasMessageContaining("--owner default");
    apply(BLUE);
    assertThat(registry.services()).extracting(Service::name).containsExactly("s0");
    assertThat(registry.policies()).hasSize(1);
  }

  @Test
  void anAdoptedExportIsPruned() throws Exception {
    createByHand(EVERYTHING);
    String exported = export();
    assertThat(apply(exported)).isEmpty();
    assertThat(warnings("default", exported))
        .contains("never remove network automatic and 16 more");
    adopt = true;
    assertThat(warnings("default", exported)).doesNotContain("--adopt");
    apply(exported.replace("metric: 0", "metric: 1"));
    assertThat(export()).contains("metric: 1");
    assertThat(apply(export())).isEmpty();
    apply("networks: []");
    assertThat(Inventory.of(registry, Map.of()).resources()).isEmpty();
  }

  @Test
  void whatNoFileDeclaresIsReportedOnManagedNetworksAndNeverAdopted() throws Exception {
    createByHand(EVERYTHING);
    adopt = true;
    String policy = "{name: p, network: blue, select: {}}";
    apply(policy);
    assertThat(registry.owners()).hasSize(1);
    for (String text : List.of(policy, "networks: []")) {
      assertThat(warnings("default", text))
          .contains("policy blue/db is unmanaged", "service web is unmanaged", "route withdraw")
          .doesNotContain("closed/out", "blue/p is");
    }
  }

  @Test
  void adoptionTakesNothingThatIsOwnedOrGone() throws Exception {
    createByHand(BLUE);
    adopt = true;
    RegistryCommand late = plan("other", BLUE).getFirst();
    assertThat(late.requirement().level()).isEqualTo(4);
    apply(BLUE);
    assertThat(plan("other", BLUE)).isEmpty();
    assertThat(submit(late)).isInstanceOf(CommandResult.Refused.class);
    apply("networks: []");
    assertThat(submit(late)).isInstanceOf(CommandResult.Refused.class);
    assertThat(registry.owners()).isEmpty();
  }

  private void createByHand(String text) throws Exception {
    for (RegistryCommand step : ((Batch) plan("default", text).getFirst()).steps()) {
      assertThat(submit(step)).isInstanceOf(CommandResult.Done.class);
    }
  }

  @Test
  void noOwnerReliesOnAPolicyThatAnotherCanPrune() throws Exception {
    String deny = "policies: [{name: deny, network: blue, select: {}}]\n";
    apply(BLUE);
    List<RegistryCommand> racing = plan("other", deny);
    apply(BLUE + deny);
    assertThat(submit(racing.getFirst())).isInstanceOf(CommandResult.Refused.class);
    assertThatThrownBy(() -> plan("other", deny))
        .hasMessageContainingAll("policy blue/deny", "--owner default", "another name");

    submit(plan("other", deny.replace("deny", "deny-too")).getFirst());
    apply(BLUE);
    assertThat(registry.policies()).extracting(policy -> policy.name()).containsExactly("deny-too");
  }

  @Test
  void servicesExchangePortsAndKeepTheirAddresses() throws Exception {
    apply(BLUE + services(8000, 8001));
    List<IpAddress> addresses = registry.services().stream().map(Service::address).toList();
    assertThat(apply(BLUE + services(8001, 8000))).hasSize(1);
    assertThat(apply(BLUE + services(8001, 8000))).isEmpty();
    assertThat(registry.services()).extracting(Service::address).isEqualTo(addresses);
  }

  @Test
  void hiddenConsequencesAreAvoidedOrNamed() throws Exception {
    String policy = "policies: [{name: p, network: blue, select: {}}]\n";
    apply(
        "networks: [{name: blue, subnet: 10.1.0.0/16, label-services: true}]\n"
            + policy
            + services(8000));
    submit(
        new Batch(
            ResourceId.LABELS,
            List.of(
                new ServiceCommands.CreateService(
                    "web",
                    "blue",
                    null,
                    ServiceOptions.unpublished(registry.services().getFirst().balancing())))));
    assertThat(warnings("default", BLUE)).contains("service web comes from labels");
    assertThatThrownBy(() -> plan("other", BLUE)).hasMessageContaining("--owner default");
    assertThat(warnings("other", BLUE.replace("}", ", label-services: true}")))
        .contains("network blue belongs to --owner default");
    assertThat(warnings("default", BLUE + policy.replace("name: p", "name: q, audit: true")))
        .contains("lifts its enforcement");
  }

  @Test
  void explicitValuesAndAllowRulesComeFirst() throws Exception {
    List<RegistryCommand> commands =
        apply(
            "networks: [{name: a, subnet: 10.32.0.0/16}, {name: b, vni: 1000001}]\n"
                + "policies: [{name: deny, network: a, select: {}}, {name: web, network: a, select: {}, allow: [{}]}]");
    assertThat(commands.toString()).containsSubsequence("name=web", "name=deny");
  }

  @Test
  void aThousandResourcesFit() throws Exception {
    assertThat(apply(BLUE + services(IntStream.range(9000, 10_000).toArray())))
        .hasSizeBetween(2, 10);
    assertThat(registry.services()).hasSize(1000);
    assertThat(apply(export())).isEmpty();
  }

  @Test
  void theSchemaHasTheKeysThatTheReaderTakes() throws Exception {
    JsonNode definitions =
        new ObjectMapper()
            .readTree(Path.of("src/main/packaging/weft.schema.json").toFile())
            .get("definitions");
    for (String kind : List.of("network", "service", "route", "dns")) {
      Iterable<String> keys = definitions.get(kind).get("properties").propertyNames();
      assertThatThrownBy(() -> apply((kind.equals("dns") ? kind : kind + "s") + ": [{x: 1}]"))
          .hasMessageEndingWith(" has " + String.join(", ", keys));
    }
  }

  @Test
  void aDomainRuleForPodsIsRefused() {
    Manifest manifest = ManifestResource.read(List.of(new ManifestFile("f", EVERYTHING)));
    assertThatThrownBy(() -> manifest.admitted(new PolicyAdmission("blue")))
        .hasMessageContaining("domain rules do not work on Kubernetes' network 'blue'");
  }

  private static String services(int... hostPorts) {
    return IntStream.range(0, hostPorts.length)
        .mapToObj(i ->
            "- {name: s%d, network: blue, select: {a: b}, ports: [80], publish: [%d]}\n"
                .formatted(i, hostPorts[i]))
        .collect(Collectors.joining("", "services:\n", ""));
  }
}
