package io.weft.runtimes.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.dataformat.yaml.YAMLMapper;

public class EngineNetworkTest {

  @ParameterizedTest
  @CsvSource({"weft, false, OVERLAY", "weft, true, INTERNAL", "macvlan, true, POOL"})
  void theDriverDecidesTheKind(String driver, boolean internal, NetworkKind kind)
      throws IOException {
    assertThat(network("{Driver: %s, Internal: %s}".formatted(driver, internal)).kind())
        .isEqualTo(kind);
  }

  @Test
  void aConfigOnlyNetworkAllocatesNothing() throws IOException {
    assertThat(network("{IPAM: {Driver: weft}}").usesWeftIpam()).isTrue();
    assertThat(network("{IPAM: {Driver: weft}, ConfigOnly: true}").usesWeftIpam()).isFalse();
  }

  @Test
  void rangesPreferIpRangeAndIncludeIpv6OnlyIfEnabled() throws IOException {
    String ipam =
        "IPAM: {Config: [{Subnet: 'fd00::/64'}, {Subnet: 10.1.0.0/16, IPRange: 10.1.2.3/24}]}";
    assertThat(network(ipam).ranges()).map(IpPrefix::toString).containsExactly("10.1.2.0/24");
    assertThat(network(ipam + "\nEnableIPv6: true").ranges())
        .map(IpPrefix::toString)
        .containsExactly("10.1.2.0/24", "fd00::/64");
  }

  @Test
  void gatewaysAndAuxiliaryAddressesAreExcluded() throws IOException {
    var network =
        network(
            """
            IPAM:
              Config:
              - {Subnet: 10.1.0.0/16, AuxiliaryAddresses: {printer: 10.1.0.9}}
              - {Subnet: 'fd00::/64', Gateway: 'fd00::fe/64'}
            """);
    assertThat(network.excluded())
        .map(IpAddress::toString)
        .containsExactly("10.1.0.1", "10.1.0.9", "fd00::fe");
  }

  @Test
  void driverOptionsOverrideIpamOptionsOnlyForWeftsDriver() throws IOException {
    String options =
        """
        IPAM: {Options: {network: blue, vni: 5}}
        Options: {vni: 6, com.docker.network.driver.mtu: 1300, com.docker.network.other: x}
        """;
    assertThat(network(options + "Driver: weft").options())
        .isEqualTo(new NetworkOptions("blue", 6, 1300, 0, null, NetworkSettings.NONE));
    assertThat(network(options + "Driver: macvlan").options())
        .isEqualTo(new NetworkOptions("blue", 5, 0, 0, null, NetworkSettings.NONE));
  }

  @ParameterizedTest
  @CsvSource({
    "vni, 0",
    "vni, 16777215",
    "vni, 99999999999",
    "mtu, big",
    "host-block, 7",
    "docker-interfaces, three",
    "egress-bandwidth, 10mbps",
    "colour, red"
  })
  void aBadOptionIsNamed(String key, String value) throws IOException {
    var network = network("{Driver: weft, Options: {%s: %s}}".formatted(key, value));
    assertThatThrownBy(network::options).isInstanceOf(ApiException.class).hasMessageContaining(key);
  }

  public static EngineNetwork network(String yaml) throws IOException {
    return new EngineNetwork(new YAMLMapper().readTree(yaml));
  }
}
