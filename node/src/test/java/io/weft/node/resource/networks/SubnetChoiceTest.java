package io.weft.node.resource.networks;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubnetChoiceTest {
  private final RegistryState registry = new RegistryState();
  private long index;

  @ParameterizedTest
  @CsvSource({"10.33.7.0/24, 10.32.0.0/12", "10.0.0.0/8, 100.96.0.0/12"})
  void turnoverAnd500NetworksStayClearOfRoutes(String route, String range) throws Exception {
    Blob blob = Blob.of(new byte[1]);
    commit(
        new ClusterCommands.CreateGenesis(
            "c", blob, new NodeId("ab".repeat(32)), "h1", blob, 60_000, FeatureLevel.SUPPORTED));
    IpPrefix routed = IpPrefix.parseSubnet(route);
    for (int i = 0; i < 540; i++) {
      commit(
          SubnetChoice.complete(
              NetworkCommands.CreateNetwork.named("n" + i), registry, List.of(routed)));
      if (i < 40) {
        commit(new NetworkCommands.RemoveNetwork("n" + i));
      }
    }
    assertThat(registry.networks())
        .hasSize(500)
        .map(network -> network.subnet())
        .noneMatch(routed::overlaps)
        .allMatch(IpPrefix.parseSubnet(range)::contains);
  }

  private void commit(RegistryCommand command) throws Exception {
    byte[] entry = RegistryCodec.encode(ByteBuffer.allocate(16).putLong(++index).array(), command);
    assertThat(ResultCodec.decode(registry.apply(index, index, entry)))
        .isInstanceOf(CommandResult.Done.class);
  }
}
