package io.weft.vxlan.user;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MacTableTest {
  @Test
  void followsAMapThroughGrowthRemovalAndReplacement() {
    Random random = new Random(1);
    MacTable table = new MacTable();
    Map<MacAddress, Optional<InetAddress>> expected = new HashMap<>();
    for (int round = 0; round < 60; round++) {
      Map<MacAddress, Optional<InetAddress>> changes = new HashMap<>();
      for (int i = 0; i < 30; i++) {
        InetAddress peer = InetAddress.ofLiteral((i % 2 == 0 ? "10.0.0." : "fd00::") + i);
        changes.put(
            new MacAddress(random.nextInt(300)), i < 8 ? Optional.empty() : Optional.of(peer));
      }
      boolean replace = round % 20 == 0;
      table.apply(new FdbUpdate(1, 1, replace, changes));
      if (replace) {
        expected.clear();
      }
      expected.putAll(changes);
      for (int mac = 0; mac < 300; mac++) {
        assertThat(
                Optional.ofNullable(table.get(mac))
                    .map(e -> AddressTable.address(e.high(), e.low())))
            .isEqualTo(expected.getOrDefault(new MacAddress(mac), Optional.empty()));
      }
    }
  }
}
