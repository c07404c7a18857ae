package io.weft.vxlan.driver;

import static io.weft.vxlan.driver.KernelHosts.apply;
import static io.weft.vxlan.driver.KernelHosts.state;
import static io.weft.vxlan.kernel.Namespaces.sh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.nftables.HeldTable;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableHolder;
import io.weft.testing.PingFlood;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the {@code kernel} driver does before it has keys, for which a kernel needs no ESP. */
@Tag("ci")
class KernelGuardTest {
  private static final int MTU = 1380;

  /** Past the probe, which would refuse such a kernel. */
  private static void open(TwoHosts.Host host, int espPort) {
    DataPlaneConfig config = new DataPlaneConfig(DriverChoice.KERNEL, host.vtep(), espPort, 7943);
    host.plane = host.namespace.call(() -> KernelDataPlane.open(config, "a test"));
  }

  private static DesiredState keyless(TwoHosts hosts) {
    return state(hosts, hosts.two, MTU, List.of(), null);
  }

  private static TwoHosts.Host start(TwoHosts hosts) {
    open(hosts.two, 7942);
    hosts.two.attach(MTU);
    apply(hosts.two, keyless(hosts));
    return hosts.two;
  }

  private static List<SocketHolder> holders(TwoHosts.Host host) {
    return host.namespace.call(SocketHolder::all);
  }

  @ParameterizedTest(name = "IPv6 underlay: {0}")
  @ValueSource(booleans = {false, true})
  void noPlaintextPassesWithoutPoliciesOrAgent_INV_SEC_1(boolean six) throws Exception {
    try (TwoHosts hosts = new TwoHosts(six);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      TwoHosts.Host host = start(hosts);
      host.plane().close();
      sh(host.namespace, "ip xfrm policy flush");
      try (PingFlood pings = Floods.paced(host, hosts.one)) {
        pings.awaitRequests();
        assertThat(KernelHosts.inClear(wire)).isEmpty();
        assertThat(UserDriverTest.forgedArrives(hosts)).isFalse();
        // With the second guard gone too, they do: the checks above can fail.
        sh(host.namespace, "nft flush ruleset");
        wire.drain();
        KernelHosts.awaitClear(wire);
        assertThat(UserDriverTest.forgedArrives(hosts)).isTrue();
      }
    }
  }

  @Test
  void theHeldGuardSurvivesBothFlushesWithoutAnAgent_INV_SEC_1() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      TwoHosts.Host host = start(hosts);
      try {
        hold(host).close();
        host.plane().close();
        sh(host.namespace, "ip xfrm policy flush; nft flush ruleset");
        try (PingFlood pings = Floods.paced(host, hosts.one)) {
          pings.awaitRequests();
          assertThat(KernelHosts.inClear(wire)).isEmpty();
          assertThat(UserDriverTest.forgedArrives(hosts)).isFalse();
          wire.drain(); // of the forged frames
          open(host, 7942);
          try (var _ = hold(host)) {
            assertThat(KernelHosts.inClear(wire)).isEmpty();
            assertThat(sh(host.namespace, "nft list tables")).contains("weft-guard-owned");
            host.namespace.run(() -> apply(host, DesiredState.empty(host.vtep())));
            assertThat(sh(host.namespace, "nft list tables")).isEmpty();
          }
        }
      } finally {
        host.namespace.run(TableHolder::stopAll);
      }
    }
  }

  @Test
  void theGuardIsOwnedWithOrWithoutOtherTables() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false);
        LinuxNftables socket = new LinuxNftables(hosts.two.namespace::run)) {
      TwoHosts.Host host = start(hosts);
      TableHolder holder = new TableHolder(socket);

      host.plane().holdGuardsWith(holder);
      HeldTable gateway = new HeldTable(socket, Table.inet("weft-access")).heldBy(holder);
      try {
        for (boolean routed : List.of(false, true, false)) {
          host.namespace.run(() -> {
            gateway.apply(true, rules -> rules.chain("input", TableChange.INPUT, 0));
            if (!routed) {
              gateway.remove();
            }
            holder.resume();
          });
          String tables = sh(host.namespace, "nft list tables");
          assertThat(tables.contains("weft-access-owned")).as(tables).isEqualTo(routed);
          assertThat(tables).contains("weft-guard-owned");
        }
      } finally {
        host.namespace.run(TableHolder::stopAll);
      }
    }
  }

  private static LinuxNftables hold(TwoHosts.Host host) {
    LinuxNftables socket = new LinuxNftables(host.namespace::run);
    TableHolder holder = new TableHolder(socket);

    host.plane().holdGuardsWith(holder);
    host.namespace.run(holder::resume);
    return socket;
  }

  @Test
  void trafficThroughAForeignBypassIsDroppedAndCounted_INV_SEC_1() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false);
        RawLink wire = RawLink.open(hosts.one.namespace, TwoHosts.CABLE)) {
      TwoHosts.Host host = start(hosts);
      sh(host.namespace, "for way in in out; do ip xfrm policy add dst 10.0.0.0/8 dir $way; done");
      try (PingFlood pings = Floods.paced(host, hosts.one)) {
        pings.awaitRequests();
      }
      assertThat(KernelHosts.inClear(wire)).isEmpty();
      assertThat(UserDriverTest.forgedArrives(hosts)).isFalse();
      assertThat(host.plane().drops())
          .containsEntry(GuardTable.CLEAR_IN, (long) UserDriverTest.FORGED)
          .hasEntrySatisfying(GuardTable.CLEAR_OUT, count -> assertThat(count).isPositive());
      assertThat(host.plane().apply(keyless(hosts)).found()).as("counting is no change").isEmpty();
    }
  }

  @Test
  void theTableIsPutBackWhileTheHostHasLostItsAddress_INV_SEC_1() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false)) {
      TwoHosts.Host host = start(hosts);
      sh(host.namespace, "ip address flush dev " + TwoHosts.CABLE + "; nft flush ruleset");
      assertThat(host.plane().apply(keyless(hosts)).damage()).isNotEmpty();
      assertThat(sh(host.namespace, "nft list tables")).contains("weft-guard");
    }
  }

  @Test
  void aFirstPlanThatFindsNoAddressIsNotTakenForDamageLater() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false)) {
      TwoHosts.Host host = hosts.two;
      open(host, 7942);
      sh(host.namespace, "ip address flush dev " + TwoHosts.CABLE);
      assertThat(host.plane().apply(keyless(hosts)).failures()).isEmpty();
      assertThat(sh(host.namespace, "ip link show up type vxlan")).isNotBlank();
      assertThat(sh(host.namespace, "nft list tables")).contains("weft-guard");
      sh(
          host.namespace,
          "ip address add %s/24 dev %s".formatted(host.vtep().getHostAddress(), TwoHosts.CABLE));
      assertThat(host.plane().apply(keyless(hosts)).damage()).isEmpty();
    }
  }

  /** The kernel asks no policy about what comes over loopback, and anybody may send there. */
  @Test
  void aProgramOnTheHostCannotForgeAFrame_INV_SEC_1() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false)) {
      TwoHosts.Host host = start(hosts);
      assertThatThrownBy(() -> UserDriverTest.forgedArrives(hosts, host))
          .isInstanceOf(IOException.class);
      sh(host.namespace, "nft flush ruleset");
      assertThat(UserDriverTest.forgedArrives(hosts, host)).as("with policies alone").isTrue();
    }
  }

  /** With br_netfilter, as Docker has it, the table is asked about bridged frames too. */
  @Test
  void containersMaySendToThatPortOfEachOther_INV_NET_3() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false);
        TwoHosts.Host from = hosts.new Host(3);
        TwoHosts.Host to = hosts.new Host(4)) {
      TwoHosts.Host host = start(hosts);
      sh(host.namespace, "ip link add others up type bridge");
      for (TwoHosts.Host container : List.of(from, to)) {
        container.cable("side" + container.number, host.namespace);
        sh(host.namespace, "ip link set side" + container.number + " master others up");
        container.underlay();
      }
      try (DatagramSocket sender = from.namespace.call(() -> new DatagramSocket());
          DatagramSocket receiver = to.namespace.call(() -> new DatagramSocket(7943))) {
        receiver.setSoTimeout(30_000);
        sender.send(new DatagramPacket(new byte[8], 8, to.vtep(), 7943));
        receiver.receive(new DatagramPacket(new byte[8], 8));
      }
    }
  }

  @Test
  void tableDriftIsRepairedAndForeignTablesStay_INV_NET_3() throws Exception {
    try (TwoHosts hosts = new TwoHosts(false)) {
      TwoHosts.Host host = start(hosts);
      String list = "nft --stateless list table inet weft-guard | sort";
      String whole = sh(host.namespace, list);
      for (String sabotage :
          List.of(
              "flush ruleset",
              "flush chain inet weft-guard output",
              "insert rule inet weft-guard input accept",
              "add table inet weft-guard { flags dormant; }",
              "flush ruleset; add table inet weft-guard; add chain inet weft-guard input")) {
        sh(host.namespace, "nft '" + sabotage + "; add table inet others'");
        ApplyReport report = host.plane().apply(keyless(hosts));
        assertThat(report.failures()).as(sabotage).isEmpty();
        assertThat(report.damage()).as(sabotage).singleElement().asString().contains("weft-guard");
        assertThat(sh(host.namespace, list)).as(sabotage).isEqualTo(whole);
      }
      apply(host, DesiredState.empty(host.vtep()));
      assertThat(sh(host.namespace, "nft list tables").strip()).isEqualTo("table inet others");
    }
  }

  @Test
  void portSurvivesARestartIsAdoptedAndRepairedAndGoesAtTeardown_INV_NET_4() {
    try (TwoHosts hosts = new TwoHosts(false)) {
      TwoHosts.Host host = start(hosts);
      host.plane().close();
      SocketHolder first = holders(host).getFirst();
      assertThat(Path.of("/proc/" + first.pid() + "/fd").toFile().list())
          .contains("0")
          .hasSizeLessThan(3);
      open(host, 7942);
      apply(host, keyless(hosts));
      assertThat(holders(host)).containsExactly(first);

      host.namespace.run(first::end);
      assertThat(host.plane().apply(keyless(hosts)).damage())
          .singleElement()
          .asString()
          .contains("7942");
      host.plane().close();
      assertThat(holders(host)).hasSize(1);

      open(host, 4500);
      apply(host, keyless(hosts));
      assertThat(ports(host)).containsOnly(4500, 7943);
      apply(host, DesiredState.empty(host.vtep()));
      assertThat(ports(host)).doesNotContain(4500);
    }
  }

  private static List<Integer> ports(TwoHosts.Host host) {
    return host.namespace.call(UdpSocket::all).stream().map(UdpSocket::port).toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"USER", "CLEAR"})
  void anotherDriverTakesTableAndHolderAway(DriverChoice next) throws Exception {
    try (TwoHosts hosts = new TwoHosts(false)) {
      TwoHosts.Host host = start(hosts);
      host.plane().close();
      assertThat(holders(host)).hasSize(1);
      host.open(next);
      assertThat(holders(host)).isEmpty();
      assertThat(sh(host.namespace, "nft list tables")).isEmpty();
    }
  }
}
