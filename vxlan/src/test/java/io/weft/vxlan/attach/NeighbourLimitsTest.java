package io.weft.vxlan.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.kernel.NeighbourTable;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ReconcileDepth;
import io.weft.vxlan.testing.ModelKernel;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real thresholds are machine-wide, so only the model's are written. */
class NeighbourLimitsTest {
  private static DesiredState endpoints(int count) {
    var ports =
        IntStream.range(0, count).mapToObj(n -> new LocalPort("%011d".formatted(n))).toList();
    return DesiredState.empty(InetAddress.getLoopbackAddress())
        .withNetworks(List.of(new DesiredNetwork(7, 1400, ports, List.of(), List.of())));
  }

  @Test
  void theTableGrowsWithTheEndpointsIsRepairedAndNeverShrinks() {
    Kernel host = new ModelKernel();
    Sysctl soft = Sysctl.neighbourThreshold(false, 2);
    Sysctl hard = Sysctl.neighbourThreshold(false, 3);
    host.ensure(soft, 9000);
    NeighbourLimits limits = new NeighbourLimits(host);
    limits.apply(endpoints(10), ReconcileDepth.CHANGES);
    assertThat(host.sysctl(hard)).hasValue(1024);
    assertThat(limits.apply(endpoints(70), ReconcileDepth.CHANGES).failures()).isEmpty();
    limits.apply(endpoints(10), ReconcileDepth.CHANGES);
    assertThat(host.sysctl(hard)).hasValue(8192);
    host.ensure(hard, 1024);
    limits.apply(endpoints(70), ReconcileDepth.RESYNC);
    assertThat(host.sysctl(hard)).hasValue(8192);
    assertThat(host.sysctl(soft)).hasValue(9000);
  }

  @Test
  @Tag("netns")
  void withoutTheSysctlsAnOverflowIsReportedUntilTheLimitIsRaised() {
    try (NetworkNamespace namespace = Namespaces.create();
        Kernel host = LinuxKernel.open(namespace)) {
      assertThat(host.sysctl(Sysctl.neighbourThreshold(false, 3))).isEmpty();
      NeighbourLimits limits = new NeighbourLimits(host);
      assertThat(limits.size(new NeighbourTable(false, 1024, 7), 0)).isEmpty();
      var failure = limits.size(new NeighbourTable(false, 1024, 8), 0).orElseThrow();
      var problem = limits.describe(failure, failure.text());
      assertThat(problem.code()).isEqualTo("neighbour-table");
      assertThat(problem.message()).endsWith("has overflowed");
      assertThat(problem.remedy()).isEqualTo("sysctl -w net.ipv4.neigh.default.gc_thresh3=2048");
      assertThat(limits.size(new NeighbourTable(false, 2048, 8), 0)).isEmpty();
    }
  }

  @Test
  @Tag("netns")
  void theKernelsTableIsReadAsIprouteShowsIt() throws Exception {
    try (NetworkNamespace namespace = Namespaces.create()) {
      NeighbourTable table = namespace.call(NeighbourTable::read).getFirst();
      assertThat(Namespaces.sh(namespace, "ip -s -4 ntable"))
          .contains("thresh3 " + table.limit() + " ", "table_fulls " + table.overflows());
    }
  }
}
