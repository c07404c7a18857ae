package io.weft.runtimes.docker.networks;

import static io.weft.runtimes.docker.plugin.DriverRig.createNetwork;
import static io.weft.runtimes.docker.plugin.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.ComposeOrigin;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.batch.Adopt;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.networks.NetworkCommands.UpdateNetwork;
import io.weft.runtimes.docker.engine.ComposeLabels;
import io.weft.runtimes.docker.plugin.DriverRig;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkControllerTest {
  private static final String SUBNET = "10.40.0.0/16";

  @AutoClose private final DriverRig rig;

  NetworkControllerTest(@TempDir Path directory) throws IOException {
    rig = new DriverRig(directory);
  }

  @Test
  void aMirrorIsRemovedOnlyWithAQuorum() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    rig.control.removeNetwork("blue");
    rig.control.quorum = false;
    rig.networks.reconcile();
    assertThat(rig.engine.names()).containsExactly("blue");
    assertThat(rig.networks.hasUnfinishedWork()).isTrue();
    rig.control.quorum = true;
    rig.networks.reconcile();
    assertThat(rig.engine.names()).isEmpty();
  }

  @Test
  void aMirrorThatVanishedWithoutAnEventNeedsAnotherPass() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    assertThat(rig.networks.hasUnfinishedWork()).isFalse();
    rig.engine.networks.clear();
    rig.networks.reconcile();
    assertThat(rig.engine.names()).isEmpty();
    assertThat(rig.networks.hasUnfinishedWork()).isTrue();
  }

  @Test
  void aJoiningWorkerMirrorsOnlyItsScope() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.control.commit(createNetwork("aside", "10.41.0.0/16"));
    rig.control.self = new NodeId("%064x".formatted(2));
    rig.networks.reconcile();
    assertThat(rig.engine.names()).isEmpty();

    Scope scope = new Scope(List.of("blue"), Map.of(), List.of(), List.of());
    rig.control.commit(new HostCommands.RegisterHost(rig.control.self, "two"));
    rig.control.commit(new HostCommands.SetGrant(rig.control.self, Grant.worker(scope)));
    rig.networks.reconcile();
    assertThat(rig.engine.names()).containsExactly("blue");
  }

  @Test
  void aRecreatedNetworkGetsANewMirror() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    Set<String> old = Set.copyOf(rig.engine.networks.keySet());
    rig.control.removeNetwork("blue");
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    assertThat(rig.engine.networks.keySet()).hasSize(1).doesNotContainAnyElementsOf(old);
  }

  @Test
  void aNameThatDockerUsesIsReportedOnce() throws IOException {
    rig.engine.add(json("Name: blue, Driver: bridge"));
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    rig.networks.reconcile();
    assertThat(rig.engine.names()).containsExactly("blue");
    assertThat(rig.control.events).singleElement().asString().contains("already has a network");
  }

  @Test
  void aUsersNetworkReplacesTheMirrorButDoesNotOwnTheNetwork() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    String id = adopt("weft");
    assertThat(rig.engine.networks).containsOnlyKeys(id);
    rig.networks.deleted(id);
    assertThat(rig.networks.named("blue")).isPresent();
  }

  @Test
  void aPrivateNetworkGoesWithItsDockerNetwork() throws IOException {
    String id = adopt("weft");
    assertThat(rig.networks.named("blue")).isPresent();
    rig.networks.deleted(id);
    assertThat(rig.networks.named("blue")).isEmpty();
    assertThat(rig.bindings.all()).isEmpty();
  }

  @Test
  void aNetworkThatAnotherHostHasUsedStays() throws IOException {
    String id = adopt("weft");
    NodeId other = new NodeId("%064x".formatted(2));
    rig.control.commit(new HostCommands.RegisterHost(other, "two"));
    rig.control.commit(new LeaseCommands.LeaseBlock("blue", other, List.of(), false));
    assertKept(id, "another host has used it");
  }

  @Test
  void aNetworkThatAManifestAdoptedStays() throws IOException {
    String id = adopt("weft");
    rig.control.commit(new Adopt(ResourceId.network("blue"), "default"));
    assertKept(id, "a manifest");
  }

  @Test
  void aNetworkStaysWithoutAQuorum() throws IOException {
    String id = adopt("weft");
    rig.control.quorum = false;
    assertKept(id, "no quorum");
  }

  @Test
  void theLoserOfARaceForANameJoinsTheWinnersNetwork() throws IOException {
    rig.control.rival = createNetwork("blue", SUBNET);
    String id = adopt("weft");
    assertThat(rig.bindings.all().get(id).creator()).isFalse();
    assertThat(rig.control.events).isEmpty();
  }

  @Test
  void theLoserOfARaceForAnAutomaticSubnetTakesAnother() throws IOException {
    IpPrefix offer = rig.subnets.offer(false);
    rig.control.rival = createNetwork("red", offer.toString());
    String id = rig.inDocker("blue", "weft", "Subnet: " + offer);
    rig.networks.reconcile();
    assertThat(rig.networks.named("blue").orElseThrow().subnet()).isNotEqualTo(offer);
    assertThat(rig.bindings.all().get(id).placeholders()).containsExactly(offer);
  }

  @Test
  void anotherDriversNetworkOutlivesItsPool() throws IOException {
    String id = adopt("macvlan");
    rig.control.removeNetwork("pool-10-40-0-0-16");
    rig.networks.reconcile();
    assertThat(rig.engine.networks).containsOnlyKeys(id);
    assertThat(rig.control.events).singleElement().asString().contains("recreate that network");
  }

  @Test
  void aMirrorLeavesItsNameToComposeForAWhile() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.control.commit(createNetwork("shop_default", "10.41.0.0/16"));
    rig.networks.reconcile();
    rig.removeInDocker("blue");
    rig.removeInDocker("shop_default");
    assertThat(rig.networks.reconcile()).isFalse();
    assertThat(rig.engine.names()).containsExactly("blue");
  }

  @Test
  void anUpdatedNetworksMirrorNoLongerMatchesTheOldFile() throws IOException {
    rig.control.commit(
        createNetwork("blue", SUBNET)
            .withComposeKey("back")
            .withComposeOrigin(new ComposeOrigin("shop", "abc")));
    rig.networks.reconcile();
    assertThat(rig.listed("blue").label(ComposeLabels.HASH)).isEqualTo("abc");
    makeInternal();
    assertThat(rig.listed("blue").kind()).isEqualTo(NetworkKind.INTERNAL);
    assertThat(rig.listed("blue").label(ComposeLabels.HASH)).isEqualTo("unknown");
    assertThat(rig.control.events).isEmpty();
  }

  @Test
  void aMirrorWithContainersAdmitsNoMoreOnceItsNetworkIsInternal() throws IOException {
    rig.control.commit(createNetwork("blue", SUBNET));
    rig.networks.reconcile();
    rig.engine.containers.put("web", json("NetworkSettings: {Networks: {blue: {}}}"));
    makeInternal();
    assertThatThrownBy(() -> rig.networks.requireSameKind(rig.listed("blue").id()))
        .hasMessageContaining("is now internal");
    assertThat(rig.control.events).singleElement().asString().contains("docker network rm");
  }

  @Test
  void anOlderReleasesMirrorIsKeptAndReportedWhileItHasContainers() throws IOException {
    rig.control.commit(createNetwork("shop_back", SUBNET).withComposeKey("back"));
    String id = inDocker("shop_back", "Labels: {io.weft.mirror: true}");
    rig.engine.containers.put("web", json("NetworkSettings: {Networks: {shop_back: {}}}"));
    rig.networks.reconcile();
    assertThat(rig.engine.networks).containsOnlyKeys(id);
    assertThat(rig.control.events).singleElement().asString().contains("Compose ignores changes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Options: {vni: 7} | not 7",
        "Options: {egress-bandwidth: 10M} | weft network update blue --egress-bandwidth 10mbit",
        "Options: {host-block: 26} | host-block is 24, not 26",
        "Options: {reserve: 10.40.8.0/24} | reserve is 10.40.9.0/24, not 10.40.8.0/24",
        "Labels: {com.docker.compose.network: back} | reserve is 10.40.9.0/24, not unset",
        "Options: {label-services: false} | weft network update blue --no-label-services",
        "Options: {docker-interfaces: one} | weft network update blue --docker-interfaces one"
      })
  void aDifferingOptionIsRefused(String fields, String message) throws IOException {
    rig.control.commit(
        createNetwork("blue", SUBNET)
            .withComposeKey("back")
            .reserving(IpPrefix.parseSubnet("10.40.9.0/24")));
    rig.control.commit(new UpdateNetwork("blue", true));
    inDocker("blue", fields);
    assertThat(rig.networks.bindAll().refusal(_ -> true)).hasMessageContaining(message);
    assertThat(rig.bindings.all()).isEmpty();
  }

  private String inDocker(String name, String fields) throws IOException {
    return rig.engine.add(
        json(
            "Name: %s, Driver: weft, IPAM: {Driver: weft, Config: [{Subnet: %s}]}, %s"
                .formatted(name, SUBNET, fields)));
  }

  private void makeInternal() throws IOException {
    rig.control.commit(
        new UpdateNetwork("blue", NetworkSettings.of(NetworkSetting.KIND, NetworkKind.INTERNAL)));
    rig.networks.reconcile();
  }

  private String adopt(String driver) throws IOException {
    String id = rig.inDocker("blue", driver, "Subnet: " + SUBNET);
    rig.networks.reconcile();
    return id;
  }

  private void assertKept(String id, String cause) throws IOException {
    rig.networks.deleted(id);
    assertThat(rig.networks.named("blue")).isPresent();
    assertThat(rig.control.events)
        .singleElement()
        .asString()
        .contains("docker-network-kept", cause);
  }
}
