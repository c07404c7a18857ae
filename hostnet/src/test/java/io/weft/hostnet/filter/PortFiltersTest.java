package io.weft.hostnet.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableState;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client and a filtered server on one bridge, in the real kernel. */
class PortFiltersTest {
  private static final LocalPort CLIENT =
      new LocalPort("00000000001", MacAddress.parse("02:00:00:00:00:01"));
  private static final LocalPort SERVER =
      new LocalPort("00000000002", MacAddress.parse("02:00:00:00:00:02"));
  private static final String TABLE = "weft-" + SERVER.deviceName();
  private static final String V4 = "10.1.0.2";
  private static final String V6 = "fd01::2";
  private static final ApplyReport NOTHING = new ApplyReport(List.of(), List.of());

  /** For what must come; only a test that fails waits so long. */
  private static final int TIMEOUT_MILLIS = 30_000;

  /** For what must not come: a veth delivers within the call that sends. */
  private static final int SILENCE_MILLIS = 40;

  private final NetworkNamespace here = Namespaces.create();
  private final NetworkNamespace client = Namespaces.create();
  private final NetworkNamespace server = Namespaces.create();
  private final String netns = Namespaces.path(server).toString();
  private final Kernel host = LinuxKernel.open(here);
  private final PortWiring wiring = new PortWiring(host);
  private PortFilters filters = new PortFilters(host);

  @BeforeEach
  void wire() {
    host.change(new KernelChange.CreateBridge("wfb9", 1400));
    host.change(new KernelChange.SetUp("wfb9", true));
    attach(client, CLIENT, 1, () -> {});
    attach(server, SERVER, 2, () -> filters.shut(SERVER.withNetns(netns)));
  }

  @AfterEach
  void close() {
    host.close();
    List.of(here, client, server).forEach(NetworkNamespace::close);
  }

  private void attach(NetworkNamespace into, LocalPort port, int number, Runnable beforeUp) {
    List<IpPrefix> addresses =
        List.of(
            IpPrefix.parse("10.1.0." + number + "/24"), IpPrefix.parse("fd01::" + number + "/64"));
    wiring.attach(
        Namespaces.path(into),
        "eth0",
        port.endpointId(),
        port.mac(),
        addresses,
        1400,
        List.of(),
        beforeUp);
    host.change(new KernelChange.SetMaster(port.deviceName(), "wfb9"));
  }

  private static Allowance allow(String port, String... sources) {
    return new Allowance(
        Stream.of(sources).map(IpPrefix::parse).toList(), List.of(PortRange.parse(port)));
  }

  private List<PortFilter> only(long revision, Allowance... allowed) {
    return List.of(ingressOnly(SERVER.withNetns(netns), revision, Optional.of(List.of(allowed))));
  }

  private List<PortFilter> open(long revision) {
    return List.of(ingressOnly(SERVER.withNetns(netns), revision, Optional.empty()));
  }

  private void apply(List<PortFilter> desired, boolean settled) {
    assertThat(filters.apply(desired, settled)).isEqualTo(NOTHING);
  }

  private TableState table() {
    return server.call(() -> TableState.read(Table.inet(TABLE)));
  }

  private static DatagramSocket udp(NetworkNamespace in, int port) {
    return in.call(() -> new DatagramSocket(port));
  }

  /** In fragments, of which only the first has the port. */
  private static void send(DatagramSocket from, String to, int port) throws IOException {
    from.send(new DatagramPacket(new byte[2000], 2000, InetAddress.ofLiteral(to), port));
  }

  private static void receive(DatagramSocket socket, int millis) throws IOException {
    socket.setSoTimeout(millis);
    socket.receive(new DatagramPacket(new byte[1], 1));
  }

  private static void assertSilent(DatagramSocket socket) {
    assertThatThrownBy(() -> receive(socket, SILENCE_MILLIS))
        .isInstanceOf(SocketTimeoutException.class);
  }

  private void assertPasses(String to, int port) throws IOException {
    try (DatagramSocket near = udp(client, 0);
        DatagramSocket far = udp(server, port)) {
      send(near, to, port);
      receive(far, TIMEOUT_MILLIS);
    }
  }

  private void assertDropped(String to, int port) throws IOException {
    try (DatagramSocket near = udp(client, 0);
        DatagramSocket far = udp(server, port)) {
      send(near, to, port);
      assertSilent(far);
    }
  }

  private static void connect(
      NetworkNamespace from, NetworkNamespace to, String address, int millis) throws IOException {
    try (ServerSocket _ = to.call(() -> new ServerSocket(80))) {
      from.call(() -> {
        try (Socket socket = new Socket()) {
          socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), 80), millis);
          return true;
        }
      });
    }
  }

  @Test
  void aNewEndpointTakesOnlyRepliesAndErrorsAndItsOtherDevicesAreLeftAlone() throws IOException {
    assertDropped(V4, 53);
    apply(only(1), true);
    for (String address : List.of("10.1.0.1", "fd01::1")) {
      connect(server, client, address, TIMEOUT_MILLIS);
      try (DatagramSocket socket = udp(server, 0)) {
        socket.connect(InetAddress.ofLiteral(address), 9);
        send(socket, address, 9);
        assertThatThrownBy(() -> receive(socket, TIMEOUT_MILLIS))
            .isInstanceOf(PortUnreachableException.class);
      }
    }
    connect(server, server, "127.0.0.1", TIMEOUT_MILLIS);
    assertDropped(V4, 53);
    assertDropped(V6, 53);
  }

  @Test
  void sourceProtocolAndPortMustAllFitInBothFamilies() throws IOException {
    apply(
        only(
            1,
            allow("udp/250-260", "10.1.0.1/32", "fd01::1/128"),
            allow("udp/1", "10.1.0.9/32", "fd01::9/128", "10.1.0.2/31", "fd01::2/127"),
            allow("udp/2"),
            allow("udp/3", "0.0.0.0/0", "::/0"),
            allow("tcp/80", "10.1.0.0/31", "fd01::/127")),
        true);
    for (String address : List.of(V4, V6)) {
      connect(client, server, address, TIMEOUT_MILLIS);
      for (int port : List.of(3, 250, 260)) {
        assertPasses(address, port);
      }
      for (int port : List.of(1, 2, 80, 249, 261)) {
        assertDropped(address, port);
      }
    }
    apply(only(2, allow("udp/80", "0.0.0.0/0")), true);
    assertThatThrownBy(() -> connect(client, server, V4, SILENCE_MILLIS))
        .hasCauseInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void revokingAccessEndsAnOpenConnection() throws IOException {
    apply(only(1, allow("udp/53", "10.1.0.1/32")), true);
    try (DatagramSocket near = udp(client, 54);
        DatagramSocket far = udp(server, 53)) {
      send(near, V4, 53);
      receive(far, TIMEOUT_MILLIS);
      send(far, "10.1.0.1", 54);
      receive(near, TIMEOUT_MILLIS);
      apply(only(2), true);
      send(near, V4, 53);
      assertSilent(far);
    }
  }

  @Test
  void whileRulesAreReplacedNothingSlipsThroughAndNothingIsLost() throws Exception {
    Allowance allowed = allow("udp/53", "10.1.0.1/32");
    apply(only(1, allowed), true);
    try (DatagramSocket near = udp(client, 0);
        DatagramSocket open = udp(server, 53);
        DatagramSocket shut = udp(server, 54)) {
      CompletableFuture<Void> changes =
          CompletableFuture.runAsync(
              () -> IntStream.range(2, 20).forEach(i -> apply(only(i, allowed), true)));
      while (!changes.isDone()) {
        send(near, V4, 54);
        send(near, V4, 53);
        receive(open, TIMEOUT_MILLIS);
      }
      changes.get();
      assertSilent(shut);
    }
  }

  @Test
  void tensOfThousandsOfSourcesFit() throws IOException {
    String[] sources =
        IntStream.range(0, 20_000)
            .mapToObj(i -> "10.1." + i / 256 + "." + i % 256 + "/32")
            .toArray(String[]::new);
    apply(only(1, allow("udp/53", sources)), true);
    assertPasses(V4, 53);
  }

  @Test
  void correctRulesAreUntouchedAndDriftIsRepaired_INV_NET_3() throws IOException {
    List<PortFilter> desired = only(1, allow("udp/53", "10.1.0.1/32"));
    apply(desired, true);
    TableState before = table();
    server.run(new TableChange("foreign")::commit);
    apply(desired, true);
    assertThat(table()).isEqualTo(before);
    TableChange opened = new TableChange(TABLE);
    opened.rule("newcomers").accept();
    TableChange unhooked = new TableChange(TABLE).delete().create();
    unhooked.chain("ingress");
    for (TableChange sabotage :
        List.of(
            new TableChange(TABLE).flush(), new TableChange(TABLE).delete(), opened, unhooked)) {
      server.run(sabotage::commit);
      assertPasses(V4, 54);
      assertThat(filters.apply(desired, true).found()).hasSize(1);
      assertDropped(V4, 54);
    }
  }

  @Test
  void aNewRunThatKnowsLessThanTheLastNeitherOpensNorCloses_INV_NET_4() throws IOException {
    apply(only(5, allow("udp/53", "10.1.0.1/32")), true);
    filters = new PortFilters(host);
    apply(open(4), true);
    assertDropped(V4, 54);
    List<PortFilter> desired = only(5, allow("udp/53", "fd01::1/128"));
    apply(desired, false);
    assertPasses(V4, 53);
    assertPasses(V6, 53);
    apply(desired, true);
    assertDropped(V4, 53);
    filters = new PortFilters(host);
    apply(open(6), false);
    assertPasses(V4, 54);
  }

  @Test
  void aFilterGoesWithItsEndpoint() {
    wiring.detach(SERVER.endpointId());
    filters.forget(SERVER.endpointId());
    apply(only(1), true);
    assertThat(table()).isEqualTo(TableState.NONE);
  }

  @Test
  void unfilterableEndpointIsReportedAndNotAttached() {
    String strangers = Namespaces.path(client).toString();
    assertThat(
            filters.apply(List.of(PortFilter.closed(SERVER.withNetns(strangers))), true).failures())
        .extracting(ApplyFailure::device)
        .containsExactly(SERVER.deviceName());
    wiring.detach(SERVER.endpointId());
    assertThatThrownBy(
            () -> attach(server, SERVER, 2, () -> filters.shut(SERVER.withNetns(strangers))))
        .hasMessageContaining("policy cannot be enforced");
    assertThat(wiring.attached()).containsExactly(CLIENT.endpointId());
  }

  @Test
  void tableTooLargeToReadIsRecreatedAtStartup() throws IOException {
    TableChange flood = new TableChange(TABLE);
    for (int i = 0; i < 15_000; i++) {
      flood.rule("newcomers").protocol(17).toPorts(1, 99).accept();
    }
    server.run(flood::commit);
    assertThat(table()).isEqualTo(TableState.OVERSIZED);
    filters = new PortFilters(host);
    assertThat(filters.apply(only(0), false).found()).hasSize(1);
    assertDropped(V4, 54);
    apply(only(0), false);
  }

  @Test
  void theMostRulesThatANetworkMayHaveAreNotTooLargeToRead() {
    Allowance[] most =
        Collections.nCopies(1024, allow("icmp", "10.1.0.0/31", "fd01::/127"))
            .toArray(Allowance[]::new);
    apply(only(1, most), true);
    filters = new PortFilters(host);
    apply(only(1, most), false); // all sources once more, as newcomers
  }

  @Test
  void aFilterThatCannotBeReachedIsNotTakenForRemoved() throws IOException {
    for (String path : List.of(Namespaces.path(client).toString(), "/proc/0/ns/net")) {
      apply(only(1), true);
      List<PortFilter> astray = List.of(ingressOnly(SERVER.withNetns(path), 2, Optional.empty()));
      ApplyReport report = filters.apply(astray, true);
      assertThat(report.found()).isEmpty();
      assertThat(report.failures()).hasSize(1);
      filters = new PortFilters(host);
      assertThat(filters.apply(astray, true).failures()).hasSize(1);
      apply(astray, true);
      apply(open(2), true);
      assertPasses(V4, 54);
    }
  }

  private static PortFilter ingressOnly(
      LocalPort port, long revision, Optional<List<Allowance>> allowed) {
    return new PortFilter(port, revision, allowed, Optional.empty(), List.of(), Optional.empty());
  }
}
