package io.weft.runtimes.docker.plugin;

import static io.weft.runtimes.docker.plugin.DriverRig.createNetwork;
import static io.weft.runtimes.docker.plugin.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.engine.Pool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class IpamDriverTest {
  @AutoClose private final DriverRig rig;

  IpamDriverTest(@TempDir Path directory) throws IOException {
    rig = new DriverRig(directory);
    rig.control.commit(createNetwork("blue", "10.40.0.0/16"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Pool: 10.41.0.0/31 | too small",
        "Pool: 10.40.1.0/24 | overlaps Weft network 'blue'",
        "Pool: 10.40.0.0/16, SubPool: 10.40.1.0/24 | ip_range is unset, not 10.40.1.0/24",
        "Pool: 192.0.2.0/24 | contains the host address 192.0.2.1",
        "V6: true, Options: {network: blue} | has no IPv6 subnet"
      })
  void anUnusablePoolIsRefused(String request, String cause) {
    assertThatThrownBy(() -> pool(request)).hasMessageContaining(cause);
  }

  @Test
  void onlyANewSubnetNeedsAQuorum() throws IOException {
    rig.control.quorum = false;
    assertThat(pool("Pool: 10.40.0.0/16").subnet())
        .isEqualTo(pool("Options: {network: blue}").subnet());
    assertThatThrownBy(() -> pool("Pool: 10.41.0.0/16")).hasMessageContaining("quorum");
    assertThatThrownBy(() -> pool("")).hasMessageContaining("quorum");
  }

  @Test
  void composeReplacesAMirrorWithoutAQuorum() throws IOException {
    rig.control.commit(createNetwork("shop_default", "10.41.0.0/16"));
    rig.networks.reconcile();
    rig.control.quorum = false;
    rig.removeInDocker("shop_default");
    Pool pool = pool("");
    rig.inDocker("shop_default", "weft", "Subnet: " + pool.subnet());
    rig.networks.reconcile();
    assertThat(rig.networks.of(pool).orElseThrow().name()).isEqualTo("shop_default");
  }

  @Test
  void anEngineThatKeepsRejectingAPoolGetsAnError() throws IOException {
    String request = "Options: {network: blue}";
    for (int i = 0; i < 16; i++) {
      pool(request);
    }
    assertThatThrownBy(() -> pool(request)).hasMessageContaining("overlaps a route");
    rig.ipam.engineStopped();
    assertThat(pool(request).subnet()).hasToString("10.40.0.0/16");
  }

  @Test
  void gatewayAndAuxiliaryAddressesAreNeverAllocated() throws IOException {
    Pool pool = pool("Pool: 10.41.0.0/24");
    assertThat(address(pool, "Options: {RequestAddressType: gateway}")).isEqualTo("10.41.0.1/24");
    assertThat(address(pool, "Address: 10.41.0.2")).isEqualTo("10.41.0.2/24");
    assertThat(held()).isEmpty();

    rig.inDocker("lan", "macvlan", "Subnet: 10.41.0.0/24, AuxiliaryAddresses: {nas: 10.41.0.2}");
    assertThat(address(pool, "")).isEqualTo("10.41.0.3/24");
    assertThat(held()).containsExactly("10.41.0.3");
    assertThatThrownBy(() -> address(pool, "Address: 10.41.0.2")).hasMessageContaining("auxiliary");
  }

  @Test
  void addressesOutsideTheRangeAreLeftToTheUser() throws IOException {
    Pool pool = pool("Pool: 10.41.0.0/16, SubPool: 10.41.7.0/24");

    rig.inDocker("lan", "macvlan", "Subnet: 10.41.0.0/16, IPRange: 10.41.7.0/24");
    assertThat(address(pool, "Address: 10.41.9.9")).isEqualTo("10.41.9.9/16");
    assertThat(held()).isEmpty();
    assertThat(address(pool, "")).startsWith("10.41.7.").endsWith("/16");
  }

  @Test
  void anOverlayOccupiesItsWholeSubnetAndNotOnlyItsRange() throws IOException {
    Pool pool = pool("Pool: 10.40.0.0/15, SubPool: 10.41.7.0/29");
    assertThatThrownBy(() -> rig.ipam.checkOverlay(pool.subnet()))
        .hasMessageContaining("overlaps Weft network 'blue'");
  }

  @Test
  void aPlaceholderPoolServesTheRealSubnet() throws IOException {
    Pool pool = pool("");
    rig.inDocker("blue", "weft", "Subnet: " + pool.subnet());
    assertThat(address(pool, "")).startsWith("10.40.").endsWith("/16");
  }

  @Test
  void aPoolReleasesOnlyItsOwnAddresses() throws IOException {
    rig.networks.reconcile();
    Pool first = pool("Pool: 10.40.0.0/16");
    Pool second = pool("Pool: 10.40.0.0/16");
    address(first, "Address: 10.40.0.5");
    address(second, "Address: 10.40.0.6");
    rig.ipam.releaseAddress(request(first, "Address: 10.40.0.6"));
    rig.ipam.releasePool(request(first, ""));
    assertThat(held()).containsExactly("10.40.0.6");
    rig.ipam.releaseAddress(request(second, "Address: 10.40.0.6"));
    assertThat(held()).isEmpty();
  }

  @Test
  void aContainerLearnsWhyItsNetworkIsUnusable() throws IOException {
    Pool pool = pool("Pool: 10.41.0.0/16");
    rig.inDocker("blue", "weft", "Subnet: 10.41.0.0/16");
    assertThatThrownBy(() -> address(pool, ""))
        .hasMessageContaining("differs from this Docker network");
  }

  private Pool pool(String fields) throws IOException {
    return Pool.parse(rig.ipam.requestPool(json(fields)).path("PoolID").asString());
  }

  private String address(Pool pool, String fields) throws IOException {
    return rig.ipam.requestAddress(request(pool, fields)).path("Address").asString();
  }

  private static JsonNode request(Pool pool, String fields) throws IOException {
    return json("PoolID: '" + pool.id() + "', " + fields);
  }

  private List<String> held() {
    return rig.control.ownedBy(Owner.Kind.DOCKER_IPAM).stream()
        .map(e -> e.record().ips().getFirst().getHostAddress())
        .toList();
  }
}
