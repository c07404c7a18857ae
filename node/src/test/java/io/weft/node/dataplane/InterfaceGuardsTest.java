package io.weft.node.dataplane;

import static io.weft.node.testing.Netns.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.policy.SidePorts;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import io.weft.vxlan.desired.Bandwidth;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.EndpointNamespace;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each wait ends long before the first resync, so only a notification can satisfy it. */
@Tag("netns")
class InterfaceGuardsTest {
  private static final String ID = "00000000001";
  private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:01");
  private static final String GUARDED = "nft list ruleset | grep -q 'eth.* drop'";

  @AutoClose private final NetworkNamespace host = namespace();
  @AutoClose private final NetworkNamespace container = namespace();
  private final String path = "/proc/" + ProcessHandle.current().pid() + "/fd/" + container.fd();
  private final InterfaceGuards guards = new InterfaceGuards();

  private static NetworkNamespace namespace() {
    try {
      return NetworkNamespace.createPrivate();
    } catch (RuntimeException e) {
      throw Netns.skipOrFail(e);
    }
  }

  @BeforeEach
  void isolate() {
    sh(host, "ip link add wfe%s type veth peer weft address %s netns %s".formatted(ID, MAC, path));
    var port =
        new LocalPort(
            ID,
            MAC,
            new EndpointNamespace(path, false),
            Bandwidth.UNLIMITED,
            new LocalWorkload(LocalWorkload.Kind.CONTAINER, List.of(), false));
    var identity = new FilterNetwork.Identity(ID, MAC, List.of(), List.of("db"), new TreeMap<>());
    FilterNetwork empty = FilterNetwork.empty(1);
    var network =
        new FilterNetwork(
            1,
            true,
            List.of(new FilterPolicy("db", "db", PolicyDirection.INGRESS, List.of())),
            empty.ports().with(ID, new FilterNetwork.Port(port, identity)),
            empty.addresses(),
            List.of(),
            empty.preserved());
    var policy = new DesiredPolicy(1, List.of(network), false);
    try (Kernel kernel = LinuxKernel.open(host)) {
      host.run(() -> guards.update(policy, kernel.snapshot().links(), new SidePorts()));
    }
    await(GUARDED);
  }

  @AfterEach
  void stop() {
    guards.close();
  }

  private void await(String condition) {
    sh(container, "timeout 60 sh -c \"until %s; do sleep 0.05; done\"".formatted(condition));
  }

  @Test
  void anInterfaceThatTheHostCannotSeeIsSetDownEachTimeItComesUp() {
    String down = "ip link show eth1 | grep -q 'MULTICAST>'";
    sh(host, "ip link add lan up type bridge");
    sh(host, "ip link add eth1 link lan netns " + path + " type macvlan");
    // The checks that follow the table's own writes can serve the first rounds.
    for (int i = 0; i < 5; i++) {
      sh(container, "ip link set eth1 up");
      await(down);
    }
    assertThat(sh(container, "nft list ruleset")).containsPattern("iif .?eth1.? drop");
  }

  @Test
  void aFlushedTableIsRestored() {
    // The first repair may be the check that follows the table's own creation.
    for (int i = 0; i < 3; i++) {
      sh(container, "nft flush ruleset");
      await(GUARDED);
    }
    assertThat(sh(container, "nft list tables")).contains("weft-interfaces");
  }

  @Test
  void aReplacedRuleIsRestored() {
    sh(
        container,
        """
        handle=$(nft --handle list ruleset | sed -n 's/.*eth.* drop # handle //p')
        nft replace rule inet weft-interfaces ingress handle $handle accept comment forged
        """);
    await(GUARDED);
    assertThat(sh(container, "nft list ruleset")).doesNotContain("forged");
  }

  @Test
  void aCheckThatFindsNothingWritesNothing() {
    guards.close();
    var guard =
        new InterfaceGuard(path, 0, MAC, Set.of(PolicyDirection.EGRESS), Set.of(), Set.of());
    InterfaceGuard.Applied first = guard.apply(InterfaceGuard.Applied.NOTHING);
    String handles = sh(container, "nft --handle list ruleset");
    assertThat(guard.apply(first)).isEqualTo(first);
    assertThat(sh(container, "nft --handle list ruleset")).contains("egress").isEqualTo(handles);
  }
}
