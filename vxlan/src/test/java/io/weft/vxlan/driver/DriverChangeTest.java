package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.xfrm.LinuxXfrm;
import io.weft.vxlan.xfrm.Xfrm;
import io.weft.vxlan.xfrm.XfrmProbe;
import io.weft.vxlan.xfrm.XfrmReconciler;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The {@code user} driver on a host where the {@code kernel} driver ran before. */
class DriverChangeTest {

  @Test
  void keysGoBeforeDevicesAndDevicesBeforePolicies_INV_SEC_1() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false);
        LinuxXfrm xfrm = LinuxXfrm.open(hosts.one.namespace)) {
      TwoHosts.Host host = hosts.one;
      String vxlan = DeviceNames.vxlan(TwoHosts.VNI);
      new XfrmReconciler(xfrm, host.vtep(), 7943, 7942).guard();
      Namespaces.ip(host.namespace, "link add " + vxlan + " up type vxlan id 77 dstport 7943");
      // An association that waits for its key: a kernel without ESP has those too.
      Namespaces.ip(
          host.namespace,
          "xfrm state allocspi src 10.98.0.2 dst 10.98.0.1 proto esp reqid " + Xfrm.REQUEST_ID);
      assertThat(xfrm.associations()).hasSize(1);

      // On a kernel without ESP nobody has to ask for it.
      DriverChoice next =
          XfrmProbe.probe(xfrm, 7943).usable() ? DriverChoice.USER : DriverChoice.AUTO;
      CompletableFuture<DataPlane> opened = CompletableFuture.supplyAsync(() -> host.open(next));
      try {
        while (!opened.isDone()) {
          // What goes last is looked at first: then the right order never looks wrong.
          boolean guarded = xfrm.policies().size() == 4;
          boolean device = host.kernel.link(vxlan).isPresent();
          boolean keys = !xfrm.associations().isEmpty();
          assertThat(device && !guarded).as("a device without policies").isFalse();
          assertThat(keys && !device).as("keys without a device").isFalse();
        }
      } finally {
        opened.join().close();
      }
      assertThat(xfrm.associations()).isEmpty();
      assertThat(host.kernel.link(vxlan)).isEmpty();
      assertThat(xfrm.policies()).isEmpty();
    }
  }
}
