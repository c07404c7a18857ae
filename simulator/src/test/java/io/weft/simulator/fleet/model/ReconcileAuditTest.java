package io.weft.simulator.fleet.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.RemoteEndpoint;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.reconcile.Reconciler;
import io.weft.vxlan.testing.ModelKernel;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReconcileAuditTest {
  private static final InetAddress LOCAL = InetAddress.ofLiteral("10.0.0.1");
  private static final InetAddress PEER = InetAddress.ofLiteral("10.0.0.2");
  private static final InetAddress OTHER = InetAddress.ofLiteral("10.0.0.3");
  private static final String DEVICE = DeviceNames.vxlan(1);

  static List<KernelChange> damage() {
    return List.of(
        new KernelChange.PutFdb(new FdbEntry(DEVICE, mac(7), OTHER)),
        new KernelChange.PutFdb(new FdbEntry(DEVICE, mac(999), PEER)),
        new KernelChange.PutFdb(new FdbEntry(DEVICE, MacAddress.ZERO, OTHER)),
        new KernelChange.RemoveBridgeFdb(DEVICE, mac(7)),
        new KernelChange.PutNeighbour(new Neighbour(DEVICE, ip(7), mac(8))),
        new KernelChange.SetMtu(DEVICE, 1300));
  }

  @ParameterizedTest
  @MethodSource("damage")
  void findsInALargeNetworkWhatAFullReconcileFinds(KernelChange damage) {
    var remotes =
        IntStream.range(1, 300)
            .mapToObj(n -> new RemoteEndpoint(mac(n), List.of(ip(n)), PEER))
            .toList();
    var network = new DesiredNetwork(1, 1400, List.of(), remotes, List.of(PEER));
    var desired = new DesiredState(LOCAL, List.of(network), List.of());
    var kernel = new ModelKernel();
    var reconciler = new Reconciler(HostKernel.VXLAN_PORT, true);
    var audit = new ReconcileAudit(reconciler);
    reconciler.reconcile(kernel, VxlanFactory.IN_PLACE, desired);
    assertThat(audit.plan(desired, kernel.snapshot()).changes()).isEmpty();

    kernel.change(damage);

    assertThat(audit.plan(desired, kernel.snapshot()).changes())
        .isNotEmpty()
        .isEqualTo(reconciler.plan(desired, kernel.snapshot()).changes());
  }

  private static MacAddress mac(int n) {
    return new MacAddress(0x0200_0001_0000L + n);
  }

  private static InetAddress ip(int n) {
    return IpAddress.parse("10.32.0.0").plus(n).toInetAddress();
  }
}
