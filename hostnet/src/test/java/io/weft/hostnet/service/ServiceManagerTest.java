package io.weft.hostnet.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.policy.HostFilter;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpPort;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableEditor;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import io.weft.vxlan.testing.ModelKernel;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Services and their conntrack zones on the model kernel. */
class ServiceManagerTest {
  private static final int ZONE = 0x8007;
  private static final IpPort VIRTUAL = at("10.0.9.9");
  private static final IpPort A = at("10.0.0.1");
  private static final IpPort B = at("10.0.0.2");

  private final ModelKernel kernel = new ModelKernel();
  private HostFilter filter;
  private Managers managers;

  @BeforeEach
  void openAFlow() {
    kernel.change(new KernelChange.CreateBridge("wfb7", 1_500));
    kernel.change(new KernelChange.SetUp("wfb7", true));
    restart();
    apply(plan(A));
    track(at("10.0.0.3"), ZONE);
  }

  @Test
  void aRejectedUpdateIsReportedAndRetried() {
    kernel.nftables().reject(true);
    apply(plan(B));
    assertThat(managers.degraded()).containsOnlyKeys("services");
    assertThat(zones()).containsExactly(ZONE);
    kernel.nftables().reject(false);
    apply(plan(B));
    assertThat(managers.needsRetry()).isFalse();
    assertThat(zones()).as("the flow to the former backend").isEmpty();
  }

  @Test
  void aDeletedTableIsRestored() {
    var before = kernel.nftables().elements(ServiceRuleset.INET, _ -> true);
    kernel.nftables().tamper(ServiceRuleset.INET, TableEditor::delete);
    assertThat(apply(plan(A)).damage()).hasSize(1);
    assertThat(kernel.nftables().elements(ServiceRuleset.INET, _ -> true))
        .isNotEmpty()
        .isEqualTo(before);
  }

  @Test
  void inheritedServicesAndTheirZoneStayUntilServicesAreKnown() {
    restart();
    apply(plan(A).withServices(Optional.empty()));
    assertThat(kernel.nftables().labels(Table.inet("weft-policy"), "prerouting")).hasSize(1);
    assertThat(kernel.nftables().list(ServiceRuleset.INET)).isPresent();
    apply(plan(A).withServices(Optional.of(List.of())));
    assertThat(kernel.nftables().list(ServiceRuleset.INET)).isEmpty();
  }

  @Test
  void aGatewayThatWentDuringARestartTakesOnlyItsNetworksFlowsAlong() {
    kernel.change(new KernelChange.PutAddress("wfb7", IpPrefix.parse("10.0.1.1/16")));
    track(at("10.0.0.4"), 0);
    track(at("192.0.2.1"), 0);
    restart();
    kernel.nftables().reject(true);
    apply(plan(A));
    kernel.nftables().reject(false);
    apply(plan(A));
    assertThat(zones()).containsExactlyInAnyOrder(ZONE, ZONE, 0);
    assertThat(kernel.nftables().list(Table.inet("weft-zone-move"))).isEmpty();
  }

  @Test
  void aFailedCleanupIsReportedUntilAResyncRepeatsIt() {
    kernel.conntrack().reject(true);
    apply(plan(B));
    kernel.conntrack().reject(false);
    apply(plan(B));
    assertThat(managers.degraded()).containsOnlyKeys("services");
    assertThat(zones()).containsExactly(ZONE);
    managers.apply(plan(B), ReconcileDepth.RESYNC);
    assertThat(managers.degraded()).isEmpty();
    assertThat(zones()).isEmpty();
  }

  @Test
  void aFailedZoneMoveDoesNotBlockPolicy() {
    kernel.change(new KernelChange.PutAddress("wfb7", IpPrefix.parse("10.0.1.1/16")));
    kernel.nftables().tamper(Table.bridge("weft-policy"), TableEditor::delete);
    restart();
    kernel.conntrack().reject(true);
    filter.apply(plan(A));
    assertThat(kernel.nftables().list(Table.bridge("weft-policy"))).isPresent();
  }

  private void restart() {
    filter =
        new HostFilter(
            kernel, new KernelSupport(true, KernelSupport.Conntrack.BR_NETFILTER, false, false));
    managers = new Managers(List.of(new ServiceManager(kernel, () -> true)));
  }

  private ApplyReport apply(DesiredState plan) {
    return filter.apply(plan).and(managers.apply(plan, ReconcileDepth.CHANGES));
  }

  private void track(IpPort client, int zone) {
    kernel
        .conntrack()
        .copy(
            List.of(
                new ConntrackEntry(
                    zone, 17, client, VIRTUAL, client, A, 0, 0, 0, Attributes.none())),
            zone);
  }

  private List<Integer> zones() {
    return kernel.conntrack().dump(Conntrack.Filter.ALL).map(ConntrackEntry::zone).toList();
  }

  private static DesiredState plan(IpPort backend) {
    var frontend =
        new Frontend(
            "db",
            PortRange.Protocol.UDP,
            VIRTUAL,
            List.of(),
            List.of(),
            false,
            List.of(),
            Frontend.Algorithm.ROUND_ROBIN,
            List.of(backend),
            Frontend.CatchUp.NONE,
            false,
            Frontend.Split.NONE,
            Frontend.Limit.NONE);
    var network =
        new ServiceNetwork(
            7,
            List.of(IpPrefix.parse("10.0.0.0/16")),
            false,
            Map.of(),
            Map.of(),
            List.of(frontend),
            Optional.empty());
    return DesiredState.empty(InetAddress.getLoopbackAddress())
        .withPolicy(new DesiredPolicy(0, List.of(FilterNetwork.empty(7)), false))
        .withServices(Optional.of(List.of(network)));
  }

  private static IpPort at(String ip) {
    return new IpPort(InetAddress.ofLiteral(ip), 53);
  }
}
