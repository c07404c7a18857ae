package io.weft.overlay.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkCommands;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.ServiceCommands;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.service.Selections;
import io.weft.overlay.service.ServicePlanner;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.ip.IpPrefix;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ServiceZonesTest {
  private final World world = new World(1);

  @Test
  void collidingVnisGetSeparateZonesThatLaterServicesDoNotChange() {
    world.run(RaiseFeatureLevel.to(2, world.registry));
    world.run(
        new NetworkCommands.CreateNetwork(
            "c", IpPrefix.parse("10.99.0.0/16"), null, world.vni("a") + 28_672, 0, 0));
    world.local("a", "10.32.0.1");
    world.local("c", "10.99.0.1");
    List<Integer> alone = zonesWithServiceIn("c");
    assertThat(alone).hasSize(1);
    assertThat(zonesWithServiceIn("a")).hasSize(2).doesNotHaveDuplicates().containsAll(alone);
    assertThat(alone).doesNotContain(0x8000 + world.vni("a") % 28_672);
  }

  private List<Integer> zonesWithServiceIn(String network) {
    var spec =
        new ServiceSpec(
            new LabelSelector(new TreeMap<>(Map.of("app", "web"))),
            List.of(new ServicePort(PortRange.Protocol.TCP, 80, 80, List.of())),
            Frontend.Algorithm.ROUND_ROBIN,
            HealthCheck.of(new Probe.Tcp(80)));
    world.run(new ServiceCommands.CreateService("web-" + network, network, null, spec));
    var selections = new Selections();
    selections.update(world.registry);
    return new ServicePlanner(List.of(), _ -> List.of(), _ -> true)
        .plan(world.registry, world.plan().networks(), selections.all()).stream()
            .map(ServiceNetwork::ownZone)
            .toList();
  }
}
