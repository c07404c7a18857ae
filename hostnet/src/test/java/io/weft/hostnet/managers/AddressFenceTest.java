package io.weft.hostnet.managers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.desired.AddressExpiry;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.TwoHosts;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class AddressFenceTest {
  @Test
  void theKernelKeepsTheDeadlineAcrossAgents() throws Exception {
    long now = System.currentTimeMillis();
    try (TwoHosts hosts = new TwoHosts(false)) {
      hosts.up(DriverChoice.CLEAR);
      assertAfterRestart(hosts, AddressExpiry.NEVER, true);
      assertAfterRestart(hosts, AddressExpiry.INHERITED, false);
      assertAfterRestart(hosts, new AddressExpiry(now + 3_600_000), true);
      assertAfterRestart(hosts, AddressExpiry.INHERITED, true);
      assertAfterRestart(hosts, new AddressExpiry(now), false);
      assertAfterRestart(hosts, AddressExpiry.NEVER, true);
    }
  }

  @Test
  void theFenceIsHeldFromTheFirstPassOfPolicy() throws Exception {
    DesiredState desired =
        DesiredState.empty(InetAddress.getLoopbackAddress()).withExpiry(new AddressExpiry(1));
    try (NetworkNamespace host = Namespaces.create();
        Kernel kernel = host.call(LinuxKernel::open)) {
      PolicyEnforcer enforcer = host.call(() -> new PolicyEnforcer(kernel, KernelSupport::probe));

      AddressFence fence = new AddressFence(kernel.nftables(), enforcer.holder());
      try {
        host.run(() -> {
          fence.apply(desired, ReconcileDepth.DRIFT);
          enforcer.apply(desired, ReconcileDepth.DRIFT);
        });
        assertThat(Namespaces.sh(host, "nft list tables")).contains("weft-expiry-owned");
        assertThat(enforcer.needsPass()).isEqualTo(!enforcer.hostSide());
        host.run(TableHolder::stopAll);
        for (int i = 0; i < 6_000 && !enforcer.holder().isLost(); i++) {
          Thread.sleep(10); // until the process is reaped
        }
        assertThat(enforcer.holder().isLost()).isTrue();
        assertThat(enforcer.needsPass()).isTrue();
      } finally {
        host.run(TableHolder::stopAll);
      }
    }
  }

  private static void assertAfterRestart(TwoHosts hosts, AddressExpiry expiry, boolean passes)
      throws IOException {
    DesiredState desired = DesiredState.empty(InetAddress.getLoopbackAddress()).withExpiry(expiry);
    try (Kernel kernel = LinuxKernel.open(hosts.one.namespace)) {
      ApplyReport report =
          hosts.one.namespace.call(() ->
              new AddressFence(kernel.nftables(), TableHolder.NONE)
                  .apply(desired, ReconcileDepth.DRIFT));
      assertThat(report.failures()).isEmpty();
    }
    assertThat(hosts.echo(false, new byte[8], passes ? 50 : 1)).as("%s", expiry).isEqualTo(passes);
  }
}
