package io.weft.vxlan.hold;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.RemoteEndpoint;
import io.weft.vxlan.testing.ModelNftables;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HoldTableTest {
  @Test
  void holdsExactlyTheEndpointsOfPeersWithoutKeysAfterAnyChange() {
    ModelNftables nftables = new ModelNftables();
    HoldTable table = new HoldTable(nftables);
    Random random = new Random(1);
    for (int step = 0; step < 200; step++) {
      Set<InetAddress> keyed = Set.copyOf(List.of(peer(random), peer(random)));
      List<DesiredNetwork> networks =
          random.ints(2, 1, 4).distinct().boxed().toList().stream()
              .map(vni -> network(vni, random))
              .toList();
      List<SetElement> expected = new ArrayList<>();
      for (DesiredNetwork network : networks) {
        for (RemoteEndpoint remote : network.remotes()) {
          if (!keyed.contains(remote.vtep())) {
            expected.add(
                SetElement.of(
                    "endpoints", SetElement.device(network.vxlanName()), remote.mac().octets()));
          }
        }
      }

      table.apply(networks, keyed);

      assertThat(nftables.elements(HoldTable.TABLE, "endpoints"::equals))
          .as("step %d", step)
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  private static DesiredNetwork network(int vni, Random random) {
    List<RemoteEndpoint> remotes =
        random
            .ints(4, 1, 6)
            .mapToObj(mac -> new RemoteEndpoint(new MacAddress(mac), List.of(), peer(random)))
            .toList();
    return new DesiredNetwork(vni, 1400, List.of(), remotes, List.of());
  }

  private static InetAddress peer(Random random) {
    return InetAddress.ofLiteral("192.0.2." + random.nextInt(1, 5));
  }
}
