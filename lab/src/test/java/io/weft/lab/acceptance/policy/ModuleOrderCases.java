package io.weft.lab.acceptance.policy;

import static io.weft.lab.acceptance.ServiceRig.ask;
import static io.weft.lab.acceptance.ServiceRig.probe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.hostnet.policy.BrNetfilterModule;
import io.weft.lab.acceptance.ServiceRig;
import io.weft.lab.acceptance.TestBackend;
import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.node.config.Settings;
import io.weft.node.doctor.Doctor;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverProbe;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.VxlanSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads, unloads and hides kernel modules, so it runs only in {@link ModuleOrderTest}'s guest. */
class ModuleOrderCases {
  private static final List<String> VIRTUAL = List.of("10.32.9.9", "fd00::99");

  @BeforeAll
  static void requireGuest() {
    Assumptions.assumeTrue(Files.exists(Path.of("/run/inside")), "not in testing/qemu/run");
  }

  @BeforeEach
  void unloadModules() {
    sh("mkdir -p /run/modprobe.d; : >/run/modprobe.d/hidden.conf");
    unload("xt_physdev br_netfilter nf_conntrack_bridge");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "start policy service",
        "start service policy",
        "start br_netfilter service policy",
        "start policy br_netfilter service",
        "br_netfilter nf_conntrack_bridge start policy service",
        "nf_conntrack_bridge br_netfilter start service policy",
        "without-conntrack-bridge start policy service"
      })
  void policyAndServicesWorkInAnyOrder(String order) throws IOException {
    List<String> steps = List.of(order.split(" ", -1));
    int start = steps.indexOf("start");
    steps.subList(0, start).forEach(ModuleOrderCases::changeModules);
    try (Host host = new Host()) {
      for (String step : steps.subList(start + 1, steps.size())) {
        switch (step) {
          case "policy" -> host.restrict();
          case "service" -> host.balance();
          default -> changeModules(step);
        }
        host.rig.sync();
      }
      host.assertBalanced();
      host.assertDenied(VIRTUAL.getFirst(), 80);
      host.node.restart();
      host.rig.sync();
      host.assertBalanced();
    }
  }

  @Test
  void theFirstServiceDisturbsNeitherConnectionsNorOtherBridges() throws IOException {
    try (Host host = new Host()) {
      host.node.sh("iptables -P FORWARD DROP");
      host.restrict();
      try (Socket held = ServiceRig.connect(host.web.netns(), "10.32.0.1", TestBackend.PORT)) {
        assertThat(BrNetfilterModule.isLoaded()).isFalse();
        host.balance();
        host.rig.sync();
        assertThat(ask(held)).isEqualTo("db 10.32.0.2");
        assertThat(host.node.sh("cat /proc/sys/net/bridge/bridge-nf-call-*").lines())
            .containsOnly("0");
      } finally {
        host.node.sh("iptables -F"); // its rule pins xt_physdev
      }
    }
  }

  @Test
  void withoutBrNetfilterPolicyHoldsAndServicesFailUntilItIsLoaded() throws IOException {
    hide("br_netfilter");
    try (Host host = new Host()) {
      host.restrict();
      assertThatIllegalStateException()
          .isThrownBy(host::balance)
          .withMessageContaining("modprobe br_netfilter");
      assertThat(ask(host.web.netns(), "10.32.0.1", TestBackend.PORT)).isEqualTo("db 10.32.0.2");
      host.assertDenied("10.32.0.1", TestBackend.PORT);
      assertThat(host.node.sh("nft list table bridge weft-policy | grep 'zone set'").lines())
          .allMatch(rule -> rule.contains("meta protocol ip"));
      sh("modprobe --ignore-install br_netfilter");
      host.balance();
      host.rig.sync();
      host.assertBalanced();
    }
  }

  @Test
  void withoutEitherModulePolicyIsWeakerUntilOneIsLoaded() throws IOException {
    hide("br_netfilter");
    hide("nf_conntrack_bridge");
    try (Host host = new Host()) {
      host.rig.enforce("{}");
      assertThat(host.node.enforcer.weakness().orElseThrow().detail()).contains("bypass");
      sh("modprobe --ignore-install br_netfilter");
      host.restrict();
      assertThat(ask(host.web.netns(), "10.32.0.1", TestBackend.PORT)).isEqualTo("db 10.32.0.2");
      host.assertDenied("10.32.0.1", TestBackend.PORT);
    }
  }

  /** Less than either the systemd unit or the image has. */
  @Test
  void loadingNeedsOnlyNetAdminAndNoModuleFiles() {
    sh(
        ("unshare -m sh -ec 'mount -t tmpfs none /lib/modules; setpriv --no-new-privs"
                + " --bounding-set -all,+net_admin %s/bin/java -cp %s %s'")
            .formatted(
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                getClass().getName()));
    assertThat(BrNetfilterModule.isLoaded()).isTrue();
  }

  public static void main(String[] args) {
    BrNetfilterModule.load();
  }

  @ParameterizedTest
  @CsvSource({
    "nft_xfrm, 10.98.0.1, nft_xfrm",
    "nft_queue, 10.98.0.1, nft_queue",
    "esp6, fd98::1, ESP in UDP"
  })
  void autoChoosesTheUserDriverWithout(String module, String underlay, String reason) {
    DataPlaneConfig auto = DataPlaneConfig.of(DriverChoice.AUTO, InetAddress.ofLiteral(underlay));
    assertThat(DriverProbe.choose(auto).kind()).isEqualTo(DriverKind.KERNEL);
    hide(module);
    DriverProbe.Result chosen = DriverProbe.choose(auto);
    assertThat(chosen.kind()).isEqualTo(DriverKind.USER);
    assertThat(chosen.why()).contains(reason);
  }

  @Test
  void errorsAndDoctorNameMissingModules() throws Exception {
    List.of("vxlan", "nft_fib_inet", "br_netfilter").forEach(ModuleOrderCases::hide);
    String directory = "/lib/modules/$(uname -r)/kernel/net/bridge";
    sh("mount -t tmpfs none " + directory);
    try {
      var settings = new TreeMap<>(Map.of("advertise", "127.0.0.1", "driver", "user"));
      assertThat(Doctor.examine(Settings.effective(null, settings).config(), false).checks())
          .map(check -> check.name() + ": " + check.hint())
          .anyMatch(line -> line.matches("vxlan: install .*modprobe vxlan.*"))
          .anyMatch(line -> line.matches("gateways: install .*modprobe nft_fib_inet.*"))
          .anyMatch(line -> line.matches("services: install .*modprobe br_netfilter.*"));
    } finally {
      sh("umount " + directory);
    }
    assertThatThrownBy(() ->
            LinuxNftables.write(Table.inet("test"), rules -> rules.rule("local").toHost().accept()))
        .hasMessageContaining("modprobe nft_fib_inet");
    try (LinuxKernel kernel = LinuxKernel.open()) {
      var spec = new VxlanSpec("test", 1, InetAddress.getLoopbackAddress(), 7943, 1_400, false);
      assertThatThrownBy(() -> kernel.change(new KernelChange.CreateVxlan(spec)))
          .hasMessageContaining("modprobe vxlan");
    }
  }

  private static void changeModules(String step) {
    if (step.equals("without-conntrack-bridge")) {
      hide("nf_conntrack_bridge");
    } else {
      sh("modprobe " + step);
    }
  }

  private static void hide(String module) {
    sh("echo install " + module + " /bin/false >>/run/modprobe.d/hidden.conf");
    unload(module);
  }

  /** Deleted rules release their modules a moment later. */
  private static void unload(String modules) {
    sh(
        "timeout 60 sh -c 'for m in "
            + modules
            + "; do while [ -d /sys/module/$m ]; do rmmod $m || sleep 1; done; done'");
  }

  private static void sh(String script) {
    try (NetworkNamespace guest = NetworkNamespace.current()) {
      PolicyRig.sh(guest, script);
    }
  }

  /** A backend, an allowed client and a denied one. */
  private static final class Host implements AutoCloseable {
    final PolicyRig rig = new PolicyRig(UnaryOperator.identity());
    final PolicyRig.Node node = rig.one;
    final Pod db = rig.attach(node, Map.of("app", "db"));
    final Pod web = rig.attach(node, Map.of("app", "web"));
    final Pod other = rig.attach(node, Map.of());
    final TestBackend server = new TestBackend("db", db.netns());

    void restrict() {
      rig.enforce(
          "{podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]}");
      assertThat(node.enforcer.weakness()).isEmpty();
    }

    void balance() {
      node.hairpin();
      Map<InetAddress, String> clients = new HashMap<>();
      Map<InetAddress, MacAddress> neighbours = new HashMap<>();
      for (Pod pod : rig.pods) {
        for (InetAddress ip : pod.record().ips()) {
          clients.put(ip, DeviceNames.port(pod.record().id()));
          neighbours.put(ip, pod.record().mac());
        }
      }
      ServiceNetwork network =
          new ServiceNetwork(
              rig.network.vni(),
              List.of(IpPrefix.parse("10.32.0.0/16"), IpPrefix.parse("fd00::/64")),
              false,
              clients,
              neighbours,
              VIRTUAL.stream().map(this::frontend).toList(),
              Optional.empty());
      node.services = List.of(network);
      rig.sync();
    }

    private Frontend frontend(String ip) {
      return new Frontend(
          "db",
          PortRange.Protocol.TCP,
          new IpPort(InetAddress.ofLiteral(ip), 80),
          List.of(),
          List.of(),
          false,
          List.of(),
          Frontend.Algorithm.ROUND_ROBIN,
          List.of(new IpPort(db.ip(ip.contains(":")), TestBackend.PORT)),
          Frontend.CatchUp.NONE,
          false,
          Frontend.Split.NONE,
          Frontend.Limit.NONE);
    }

    void assertBalanced() {
      for (String ip : VIRTUAL) {
        assertThat(ask(web.netns(), ip, 80))
            .isEqualTo("db " + IpAddress.of(web.ip(ip.contains(":"))));
        assertThat(ask(db.netns(), ip, 80)).as("hairpin").isEqualTo("db " + ip);
      }
    }

    void assertDenied(String ip, int port) {
      assertThat(probe(other.netns(), ip, port)).isEqualTo(ServiceRig.TIMEOUT);
    }

    @Override
    public void close() throws IOException {
      server.close();
      rig.close();
    }
  }
}
