package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RoutedEndpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PortMappingsTest {
  @Test
  void mappingsAreInForceWhenTheAttachReturnsAndGoWithTheEndpoint(@TempDir Path directory) {
    HostWorld world = new HostWorld(3, directory).grown(1);
    try {
      world.submit(1, NetworkCommands.CreateNetwork.named("blue"));
      world.attached(1, "blue");
      var mappings = List.of(new PortMapping(PortRange.Protocol.TCP, new HostPort(null, 8080), 80));
      AttachOrder o = world.order("blue");
      var order =
          new AttachOrder(
              o.id(),
              "blue",
              o.netns(),
              "eth0",
              null,
              null,
              o.labels(),
              o.aliases(),
              o.owner(),
              new EndpointOptions(false, false, List.of(), mappings));
      var record = world.await(world.attaching(1, order)).granted().record();
      SimHost host = world.get(1);
      assertThat(host.applied.published())
          .containsOnly(
              Map.entry(
                  o.id(),
                  new RoutedEndpoint(
                      record.vni(), record.ips(), mappings, false, List.of(), NatFamilies.ALL)));
      host.put(new HostInput.Vanished(o.id()));
      world.until("the mappings are gone", () -> host.applied.published().isEmpty());
    } finally {
      world.close();
    }
  }
}
