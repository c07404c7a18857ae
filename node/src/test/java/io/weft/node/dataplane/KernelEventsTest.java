package io.weft.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class KernelEventsTest {
  private static NetworkNamespace namespace() {
    try {
      return NetworkNamespace.createPrivate();
    } catch (RuntimeException e) {
      throw Netns.skipOrFail(e);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ip link set lo mtu 1400",
        "ip route add blackhole 192.0.2.0/24",
        "ip -6 route add blackhole 2001:db8::/64",
        "ip rule add fwmark 1 table 9",
        "ip -6 rule add fwmark 1 table 9",
        "nft add table inet other",
        "ip xfrm policy add dst 192.0.2.1 dir out action block"
      })
  void aChangeRequestsADriftCheck(String command) throws Exception {

    CountDownLatch drift = new CountDownLatch(1);
    try (var host = namespace();
        var _ =
            host.call(() ->
                new KernelEvents(
                    DriverKind.KERNEL,
                    scope -> {
                      if (scope == ReconcileDepth.DRIFT) {
                        drift.countDown();
                      }
                    }))) {
      Netns.sh(host, command);
      assertThat(drift.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
