package io.weft.hostnet.managers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.VethSpec;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.testing.ModelKernel;
import java.net.InetAddress;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnfilteredPortsTest {
  @Test
  void aPortWhoseFilterFailedIsWithheldUnlessItIsAlreadyBridged() {
    LocalPort port = new LocalPort("0123456789abcdef", MacAddress.parse("02:00:00:00:00:01"));
    DesiredState plan =
        new DesiredState(
            InetAddress.getLoopbackAddress(),
            List.of(new DesiredNetwork(7, 1400, List.of(port), List.of(), List.of())),
            List.of());
    List<ApplyFailure> failed = List.of(new ApplyFailure(port.deviceName(), "no table"));
    String bridge = plan.networks().getFirst().bridgeName();
    ModelKernel kernel = new ModelKernel();
    kernel.makeKnown(1, new ModelKernel());
    kernel.change(new KernelChange.CreateBridge(bridge, 1400));
    kernel.change(
        new KernelChange.CreateVeth(
            new VethSpec(port.deviceName(), "", 1400, "eth0", port.mac(), 1)));

    assertThat(UnfilteredPorts.withhold(kernel, plan, failed).networks().getFirst().ports())
        .isEmpty();
    assertThat(UnfilteredPorts.withhold(kernel, plan, List.of())).isEqualTo(plan);

    kernel.change(new KernelChange.SetMaster(port.deviceName(), bridge));
    assertThat(UnfilteredPorts.withhold(kernel, plan, failed)).isEqualTo(plan);

    OpenPorts open = new OpenPorts(kernel);
    open.close(isolating(port, PolicyDirection.INGRESS), List.of());
    open.close(isolating(port, PolicyDirection.INGRESS), failed);
    assertThat(UnfilteredPorts.withhold(kernel, plan, failed)).as("its rules hold").isEqualTo(plan);
    open.close(isolating(port, PolicyDirection.values()), failed);
    assertThat(kernel.link(port.deviceName()).orElseThrow().up()).isFalse();
    assertThat(UnfilteredPorts.withhold(kernel, plan, failed).networks().getFirst().ports())
        .as("its egress would be open")
        .isEmpty();
  }

  private static DesiredPolicy isolating(LocalPort port, PolicyDirection... directions) {
    var identity =
        new FilterNetwork.Identity(
            port.endpointId(), port.mac(), List.of(), List.of("all"), new TreeMap<>());
    var network =
        new FilterNetwork(
            7,
            true,
            Stream.of(directions).map(way -> new FilterPolicy("p", "all", way, List.of())).toList(),
            PersistentMap.<String, FilterNetwork.Port>empty()
                .with(port.endpointId(), new FilterNetwork.Port(port, identity)),
            FilterNetwork.empty(7).addresses(),
            List.of(),
            PersistentMap.empty());
    return new DesiredPolicy(1, List.of(network), false, false);
  }
}
