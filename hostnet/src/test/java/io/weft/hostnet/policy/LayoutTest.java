package io.weft.hostnet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.ConntrackZones;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LayoutTest {

  private static final int COLLIDING = 5 + 28_672;

  @Test
  void aZoneFollowsFromTheVniAsInEarlierReleases() {
    assertThat(zones(network(5, true), network(1_000_001, true)))
        .isEqualTo(Map.of(5, 32_773, 1_000_001, 57_921));
  }

  @Test
  void policyAvoidsTheZoneOfANetworkThatMayHaveServices() {
    assertThat(zones(network(5, false), network(COLLIDING, true)))
        .doesNotContainValue(32_773)
        .isEqualTo(ConntrackZones.of(List.of(COLLIDING, 5)).tailMap(COLLIDING));
  }

  @Test
  void aCollisionMovesNoThirdNetwork() {
    int third =
        zones(network(5, true), network(COLLIDING, true)).get(COLLIDING) - 0x8000 + 2 * 28_672;
    Map<Integer, Integer> all =
        zones(network(5, true), network(COLLIDING, true), network(third, true));
    assertThat(all).containsAllEntriesOf(zones(network(5, true), network(third, true)));
    assertThat(all.values()).doesNotHaveDuplicates();
  }

  @Test
  void allVnisThatCollideGetDistinctZonesInRange() {
    var networks = IntStream.range(0, 585).mapToObj(i -> network(28_671 + i * 28_672, true));
    assertThat(zones(networks.toArray(Layout.Network[]::new)).values())
        .hasSize(585)
        .doesNotHaveDuplicates()
        .allMatch(zone -> zone >= 0x8000 && zone < 0xf000);
  }

  @Test
  void collidingVnisGetSeparateZonesThatLaterServicesDoNotChange() {
    var displaced = new Layout.Network(COLLIDING, false, true, List.of(), List.of());
    Map<Integer, Integer> alone = zones(network(5, false), displaced);
    assertThat(alone).containsOnlyKeys(COLLIDING).doesNotContainValue(32_773);
    assertThat(zones(new Layout.Network(5, false, true, List.of(), List.of()), displaced))
        .containsAllEntriesOf(alone)
        .containsEntry(5, 32_773);
  }

  @Test
  void aRoutedNetworkUsesTheHostsZone() {
    assertThat(
            zones(
                new Layout.Network(
                    5, true, false, List.of(), List.of(IpPrefix.parse("10.0.0.1/24")))))
        .isEqualTo(Map.of(5, 0));
  }

  private static Layout.Network network(int vni, boolean restricted) {
    return new Layout.Network(vni, restricted, false, List.of(), List.of());
  }

  private static Map<Integer, Integer> zones(Layout.Network... networks) {
    return new Layout(
            null, List.of(networks), new TreeSet<>(), false, false, List.of(), false, false)
        .zones();
  }
}
