package io.weft.runtimes.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.RegistryLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AutomaticSubnetsTest {
  @Test
  void eightyComposeCyclesLeaveHalfOfTheRangeAlone() {
    List<IpPrefix> taken = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      taken.add(AutomaticSubnets.choose(RegistryLimits.AUTOMATIC_SUBNETS, taken));
    }
    assertThat(taken)
        .doesNotHaveDuplicates()
        .noneMatch(IpPrefix.parseSubnet("10.32.0.0/13")::overlaps);
  }
}
