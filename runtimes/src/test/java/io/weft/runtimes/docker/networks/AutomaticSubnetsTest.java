package io.weft.runtimes.docker.networks;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.runtimes.docker.plugin.DriverRig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AutomaticSubnetsTest {
  @ParameterizedTest
  @ValueSource(strings = {"10.32.0.0/12", "100.96.0.0/12", "172.24.0.0/13"})
  void aSubnetOfAnyRangeHasBlocksFor64Hosts(String range) {
    IpPrefix subnet =
        new SubnetPool(List.of(), Map.of(), List.of())
            .highest(List.of(IpPrefix.parseSubnet(range)))
            .orElseThrow();
    assertThat(SubnetPool.hostBlock(subnet)).isEqualTo(subnet.length() + 6);
  }

  @Test
  @Tag("ci")
  void offersOutlastTurnoverAndSufficeFor500Networks(@TempDir Path directory) throws IOException {
    try (DriverRig rig = new DriverRig(directory)) {
      for (int i = 0; i < 800; i++) {
        IpPrefix offer = rig.subnets.offer(false);
        assertThat(rig.subnets.settle(offer)).isEqualTo(offer);
        rig.control.commit(DriverRig.createNetwork("n" + i, offer.toString()));
        rig.control.commit(
            new LeaseCommands.LeaseBlock("n" + i, rig.control.self(), List.of(), false));
        if (i < 300) {
          rig.control.removeNetwork("n" + i);
          rig.subnets.withdraw(offer);
        }
      }
      assertThat(rig.control.registry().networks()).hasSize(500);
    }
  }

  @Test
  void eightyComposeCyclesLeaveHalfOfTheRangeAlone() {
    List<IpPrefix> taken = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      taken.add(
          new SubnetPool(taken, Map.of(), List.of()).highest(SubnetPool.RANGES).orElseThrow());
    }
    assertThat(taken)
        .doesNotHaveDuplicates()
        .noneMatch(IpPrefix.parseSubnet("10.32.0.0/13")::overlaps);
  }
}
