package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.ServiceRig.ask;
import static io.weft.lab.acceptance.ServiceRig.backend;
import static io.weft.lab.acceptance.ServiceRig.connect;
import static io.weft.lab.acceptance.ServiceRig.flow;
import static io.weft.lab.acceptance.ServiceRig.probe;
import static io.weft.lab.acceptance.ServiceRig.untilRound;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weft.node.api.view.BackendRequest;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.ServiceUpdate;
import io.weft.node.api.view.ServiceView;
import io.weft.node.testing.Dig;
import io.weft.node.testing.Requests;
import io.weft.testing.Programs;
import io.weft.vxlan.desired.DeviceNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Load-balanced services on real agents. */
@Tag("netns")
@Tag("ci")
@SharedLab.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ServiceClusterTest {
  private AcceptanceLab lab;
  private ServiceRig rig;
  private Path client;

  @BeforeAll
  void start(AcceptanceLab shared) throws Exception {
    lab = shared;
    rig = new ServiceRig(lab);
    client = rig.client.netns();
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    rig.reset();
    until(
        "host 1 is clean",
        () ->
            !lab.sh(1, "nft list tables; ip link; ip rule; ip -6 rule")
                .matches("(?s).*(weft-services|wfs|lookup 7940).*"));
  }

  @AfterAll
  void stop() throws IOException {
    if (rig != null) {
      rig.close();
    }
  }

  @Test
  void balancesBothFamiliesByWeightAndPolicySeesTheClient() throws Exception {
    ServiceView web = rig.create("lb-web", "");
    String ip6 = Objects.requireNonNull(web.ip6());
    Programs.require("dig");
    assertThat(
            Dig.query(client, "+short lb-web A lb-web AAAA _http._tcp.lb-web SRV -x " + web.ip()))
        .contains(web.ip(), ip6, " 80 lb-web.balanced.weft.")
        .endsWith("lb-web.balanced.\nlb-web.balanced.weft.")
        .hasLineCount(5);
    Path backend = rig.endpoints.get(1).netns();
    for (String ip : List.of(web.ip(), ip6)) {
      untilRound(client, ip, 80, "b1", "b2", "b3");
      untilRound(backend, ip, 80, "b1", "b2", "b3");
      assertThat(ask(client, ip, 81)).isEqualTo("ConnectException");
      try (DatagramSocket flow = flow(client, ip, 80)) {
        assertThat(ask(flow)).startsWith("b");
      }
    }
    assertThat(ask(client, web.ip(), 80)).endsWith(" " + rig.client.view().ip());
    rig.weft("service weight lb-web b3 3");
    rig.untilRound(web, "b1", "b2", "b3", "b3", "b3");

    lab.client(3).setBackend("lb-web", new BackendRequest("b3", true, null));
    rig.untilRound(web, "b1", "b2");
    try (Socket held = connect(client, web.ip(), 80)) {
      String before = ask(held);
      rig.applyPolicy(
          new PolicyRuleView(
              new TreeMap<>(Map.of("app", "client")), null, null, List.of("tcp/8080")));
      untilRound(backend, web.ip(), 80, "b2", ServiceRig.TIMEOUT);
      untilRound(client, ip6, 80, "b1", "b2");
      rig.untilRound(web, "b1", "b2");
      assertThat(ask(held)).isEqualTo(before);
    }
  }

  @Test
  void flowsLeaveAnUnhealthyBackendAndConnectionsOutliveADrain() throws Exception {
    ServiceView web =
        rig.create(
            "lb-sticky",
            "--algorithm source-hash --health http:/healthz --health-interval 200ms --health-timeout 10s --eject-time 1s");
    try (DatagramSocket flow = flow(client, web.ip(), 80);
        Socket held = connect(client, web.ip(), 80)) {
      String chosen = backend(ask(held));
      rig.untilRound(web, chosen, chosen, chosen);
      assertThat(backend(ask(flow))).isEqualTo(chosen);
      TestBackend server = rig.servers.get(chosen.charAt(1) - '1');
      server.status = 503;
      until("the UDP flow moves", () -> probe(flow).matches("(?!" + chosen + ")b.*"));
      server.status = 200;
      rig.untilRound(web, chosen);

      var drain = lab.weft(1, "service", "drain", "lb-sticky", chosen, "--timeout", "2500ms");
      assertThat(drain.code()).as(drain.err()).isEqualTo(1);
      assertThat(ask(client, web.ip(), 80)).startsWith("b").doesNotStartWith(chosen);
      assertThat(ask(held)).startsWith(chosen);
      held.shutdownOutput();
      assertThat(rig.weft("service drain lb-sticky " + chosen)).contains("drained");
    }
  }

  @Test
  void leastConnectionsAvoidsABusyBackendAndRefusalsEjectOne() throws Exception {
    ServiceView web =
        rig.create(
            "lb-least",
            "--algorithm least-connections --health none --max-fails 3 --eject-time 1h");
    try (Socket held = connect(client, web.ip(), 80)) {
      String busy = backend(ask(held));
      rig.untilRound(
          web, Stream.of("b1", "b2", "b3").filter(b -> !b.equals(busy)).toArray(String[]::new));
      until(
          "only that connection counts",
          () ->
              backends("lb-least")
                  .allMatch(b -> Objects.equals(b.connections(), b.name().equals(busy) ? 1 : 0)));
    }
    rig.servers.get(2).close();
    try {
      until(
          "refusals eject it",
          () -> {
            probe(client, web.ip(), 80);
            return backends("lb-least").anyMatch(b -> b.state().equals("ejected"));
          });
      rig.untilRound(web, "b1", "b1", "b1", "b2", "b2", "b2");
      assertThat(backends("lb-least").map(BackendView::state))
          .containsExactly("healthy", "healthy", "ejected");
    } finally {
      rig.servers.set(2, new TestBackend(rig.endpoints.get(2)));
    }
  }

  @Test
  void everyHostServesAPublishedPort() throws Exception {
    rig.create("lb-public", "--publish 9080");
    Path one = Path.of(lab.lab().status().hosts().getFirst().netns());
    for (var host : lab.lab().status().hosts()) {
      untilRound(one, host.address(), 9080, "b1", "b2", "b3");
      try (DatagramSocket flow = flow(one, host.address(), 9080)) {
        until("UDP is published", () -> probe(flow).startsWith("b"));
      }
    }
    untilRound(one, "127.0.0.1", 9080, "b1", "b2", "b3");
    untilRound(one, "::1", 9080, "b1", "b2", "b3");

    var hosts = lab.lab().status().hosts();
    Path three = Path.of(hosts.get(2).netns());
    String two = hosts.get(1).address();
    try (Socket allowed = connect(one, two, 9080);
        Socket revoked = connect(three, two, 9080)) {
      assertThat(ask(revoked)).startsWith("b");
      lab.client(1)
          .applyPolicy(
              Requests.policy(
                  ServiceRig.NETWORK,
                  ServiceRig.NETWORK,
                  new TreeMap<>(),
                  List.of(
                      new PolicyRuleView(
                          null, hosts.get(0).address() + "/32", null, List.of("tcp/8080")))));
      untilRound(three, two, 9080, ServiceRig.TIMEOUT);
      untilRound(one, "::1", 9080, "ConnectException");
      untilRound(one, two, 9080, "b1", "b2", "b3");
      assertThat(ask(allowed)).startsWith("b");
      revoked.setSoTimeout(1_000);
      assertThatIOException().isThrownBy(() -> ask(revoked));
    }
    assertThat(lab.sh(1, "nft list ruleset bridge"))
        .as("only backends open the target port to gateways")
        .contains(DeviceNames.port(rig.endpoints.getFirst().view().id()) + "\" . tcp . 8080")
        .doesNotContain(DeviceNames.port(rig.client.view().id()) + "\" . tcp . 8080");
  }

  @Test
  void backendsOnEveryHostSeeAPreservedClient() throws Exception {
    rig.create("lb-real", "--publish 9081 --publish 127.0.0.1:9082 --preserve-client");
    var hosts = lab.lab().status().hosts();
    Path one = Path.of(hosts.get(0).netns());
    String two = hosts.get(1).address();
    String seen = " " + hosts.get(0).address();
    untilRound(one, two, 9081, "b1", "b2", "b3");
    for (int i = 0; i < hosts.size(); i++) {
      assertThat(ask(one, two, 9081)).endsWith(seen);
      try (DatagramSocket flow = flow(one, two, 9081)) {
        until("UDP keeps its client", () -> probe(flow).endsWith(seen));
      }
    }
    untilRound(one, "127.0.0.1", 9082, "b1", "b2", "b3");
    assertThat(ask(one, two, 9082)).isEqualTo("ConnectException");
  }

  @Test
  void aProgramKeepsItsPortWhetherItStartsBeforeOrAfterTheService() throws Exception {
    var hosts = lab.lab().status().hosts();
    Path one = Path.of(hosts.get(0).netns());
    Path two = Path.of(hosts.get(1).netns());
    String address = hosts.get(1).address();
    int port = TestBackend.PORT;
    String publish = "service update lb-rival --publish " + port;
    rig.create("lb-rival", "");
    try (var _ = new TestBackend("program", two)) {
      Path file = lab.folder().resolve("rival.yaml");
      Files.writeString(
          file,
          "services: [{name: lb-new, network: balanced, select: {a: b}, ports: [80], publish: [8080]}]");
      for (String command :
          List.of(
              publish,
              "service create lb-new --network balanced --select a=b --port 80/udp --publish 127.0.0.1:8080/udp",
              "apply -f " + file)) {
        var outcome = lab.weft(1, command.split(" ", -1));
        assertThat(outcome.code()).as(command).isNotZero();
        assertThat(outcome.err())
            .containsPattern("8080/(tcp|udp) on host " + lab.client(2).status().name());
      }
    }
    rig.weft(publish);
    untilRound(one, address, port, "b1", "b2", "b3");
    try (var _ = new TestBackend("program", two);
        DatagramSocket flow = flow(one, address, port)) {
      assertThat(ask(one, address, port)).startsWith("program");
      assertThat(ask(flow)).startsWith("program");
      untilRound(two, "127.0.0.1", port, "program");
      untilRound(two, "::1", port, "program");
      untilRound(two, hosts.get(0).address(), port, "b1", "b2", "b3");
      until(
          "host 2 warns",
          () -> lab.client(2).status().warnings().toString().contains("port-conflict"));
    }
    assertThat(ask(one, address, port)).startsWith("b");
  }

  @Test
  void aUdpFlowLeavesABackendThatClosedItsPort() throws Exception {
    rig.weft("service create lb-udp --network balanced --select app=web --port 53:8080/udp");
    until("all backends pass", () -> backends("lb-udp").allMatch(BackendView::active));
    try (DatagramSocket flow = flow(client, lab.client(1).service("lb-udp").ip(), 53)) {
      until("the service responds", () -> probe(flow).startsWith("b"));
      int chosen = ask(flow).charAt(1) - '1';
      rig.servers.get(chosen).close();
      try {
        until("the flow moves", () -> probe(flow).matches("b(?!" + (chosen + 1) + ").*"));
        assertThat(backends("lb-udp").toList().get(chosen).state()).isEqualTo("unhealthy");
      } finally {
        rig.servers.set(chosen, new TestBackend(rig.endpoints.get(chosen)));
      }
    }
  }

  @Test
  void aPendingConnectionMovesAndShortRequestsProlongADrain() throws Exception {
    ServiceView web = rig.create("lb-pending", "--algorithm source-hash");
    String chosen = backend(ask(client, web.ip(), 80));
    var endpoint = rig.endpoints.get(chosen.charAt(1) - '1');
    String route = "nsenter --net=" + endpoint.netns() + " ip route ";
    lab.sh(1, route + "add blackhole " + rig.client.view().ip());
    try (SocketChannel pending = ServiceRig.inside(client, SocketChannel::open)) {
      pending.configureBlocking(false);
      assertThat(pending.connect(new InetSocketAddress(InetAddress.ofLiteral(web.ip()), 80)))
          .isFalse();
      lab.client(1).setBackend("lb-pending", new BackendRequest(chosen, true, null));
      pending.configureBlocking(true);
      pending.finishConnect();
      assertThat(ask(pending.socket())).startsWith("b").doesNotStartWith(chosen);
    } finally {
      lab.sh(1, route + "del blackhole " + rig.client.view().ip());
    }

    until("it drains", () -> backends("lb-pending").anyMatch(b -> b.state().equals("drained")));
    until(
        "a short request is noticed",
        () -> {
          try (Socket request = connect(client, endpoint.view().ip(), TestBackend.PORT)) {
            request.getOutputStream().write("GET /healthz \n".getBytes(StandardCharsets.US_ASCII));
            assertThat(request.getInputStream().readAllBytes()).isNotEmpty();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return backends("lb-pending").anyMatch(b -> b.state().equals("draining"));
        });
  }

  @Test
  void aSplitIsExactAndConnectionsOutliveItsChanges() throws Exception {
    ServiceView web =
        rig.create(
            "lb-split",
            "--split version=stable:90,canary:10 --publish 9083 --preserve-client --health http:/healthz --health-timeout 10s --eject-time 1s");
    var hosts = lab.lab().status().hosts();
    Path outside = Path.of(hosts.get(0).netns());
    String two = hosts.get(1).address();
    String[] round = ("b1 b2 ".repeat(9) + "b3 b3").split(" ", -1);
    rig.untilRound(web, round);
    untilRound(client, Objects.requireNonNull(web.ip6()), 80, round);
    untilRound(outside, two, 9083, round);
    assertThat(rig.weft("service backends lb-split"))
        .containsPattern("version=stable +90 +90.0% +b1,b2");
    assertThat(rig.weft("export")).contains("version=canary:10,stable:90");

    rig.servers.get(2).status = 503;
    try {
      rig.untilRound(web, "b1 b2 ".repeat(5).strip().split(" ", -1));
    } finally {
      rig.servers.get(2).status = 200;
    }

    // As the only group with a share, b3 would serve while it is ejected, and then lose its flows.
    until("b3 is back", () -> backends("lb-split").allMatch(b -> b.state().equals("healthy")));
    update("lb-split", "split", "version=stable:0,canary:100");
    rig.untilRound(web, "b3");
    untilRound(outside, two, 9083, "b3");
    try (Socket held = connect(client, web.ip(), 80);
        Socket published = connect(outside, two, 9083);
        DatagramSocket flow = flow(client, web.ip(), 80)) {
      assertThat(ask(flow)).startsWith("b3");
      rig.weft("service update lb-split --split version=stable:100,canary:0");
      rig.untilRound(web, "b1", "b2");
      untilRound(outside, two, 9083, "b1", "b2");
      Programs.require("dig");
      assertThat(Dig.query(client, "+short tasks.lb-split A")).hasLineCount(3);
      assertThat(List.of(ask(held), ask(flow))).allMatch(reply -> reply.startsWith("b3"));
      assertThat(ask(published)).isEqualTo("b3 " + hosts.get(0).address());

      rig.weft("service update lb-split --reset split");
      rig.untilRound(web, "b1", "b2", "b3");
      assertThat(ask(held)).startsWith("b3");
    }
  }

  @Test
  void theAlgorithmAppliesWithinEachGroupOfASplit() throws Exception {
    ServiceView web =
        rig.create(
            "lb-groups",
            "--split version=stable:3,canary:1 --algorithm least-connections --publish 9084 --health-timeout 10s");
    until("the canary has had its turn", () -> probe(client, web.ip(), 80).startsWith("b3"));
    try (Socket held = connect(client, web.ip(), 80)) {
      String idle = ask(held).startsWith("b1") ? "b2" : "b1";
      rig.untilRound(web, idle, idle, idle, "b3");
    }

    Path host = Path.of(lab.lab().status().hosts().getFirst().netns());
    until("the port is published", () -> probe(host, "127.0.0.1", 9084).startsWith("b"));
    update("lb-groups", "algorithm", "source-hash");
    until(
        "clients are hashed",
        () -> lab.sh(1, "nft list ruleset inet").contains("jhash ip saddr mod 4 "));
    List<String> before = backendsOfClients(host, 9084);
    assertThat(before).contains("b1", "b2").filteredOn("b3"::equals).hasSizeBetween(15, 35);
    update("lb-groups", "split", "version=stable:2,canary:3");
    until(
        "the shares change",
        () -> lab.sh(1, "nft list ruleset inet").contains("jhash ip saddr mod 5 "));
    List<String> after = backendsOfClients(host, 9084);
    assertThat(after).filteredOn("b3"::equals).hasSizeBetween(50, 70);
    assertThat(after).zipSatisfy(before, (now, old) -> assertThat(now).isIn(old, "b3"));
  }

  @Test
  void aLimitCoversTheVirtualAddressesAndThePublishedPort() throws Exception {
    ServiceView web = rig.create("lb-limit", "--publish 9085 --health-timeout 10s");
    String ip6 = Objects.requireNonNull(web.ip6());
    Path host = Path.of(lab.lab().status().hosts().getFirst().netns());
    untilRound(host, "127.0.0.1", 9085, "b1", "b2", "b3");
    try (Socket first = connect(client, web.ip(), 80)) {
      String full = backend(ask(first));
      rig.weft("service update lb-limit --max-connections 1");
      until("the limit is in force", () -> lab.sh(1, "nft list sets").contains("places-lb-limit"));
      try (Socket second = connect(client, ip6, 80);
          Socket third = connect(host, "127.0.0.1", 9085)) {
        assertThat(List.of(full, backend(ask(second)), backend(ask(third))))
            .containsExactlyInAnyOrder("b1", "b2", "b3");
        assertThat(
                List.of(
                    ask(client, web.ip(), 80), ask(client, ip6, 80), ask(host, "127.0.0.1", 9085)))
            .containsOnly("ConnectException");
        first.shutdownOutput();
        until("its place is free", () -> probe(client, ip6, 80).startsWith(full));

        rig.weft("service update lb-limit --max-connections 0");
        rig.untilRound(web, "b1", "b2", "b3");
        assertThat(ask(second)).startsWith("b");

        third.shutdownOutput();
        rig.weft("service update lb-limit --algorithm least-connections");
        until(
            "a connection that closed after the limit was removed does not count",
            () ->
                backends("lb-limit")
                        .mapToInt(b -> Objects.requireNonNullElse(b.connections(), 0))
                        .sum()
                    == 1);
      }
    }
  }

  /** The backends that a hundred loopback addresses reach through a published port. */
  private static List<String> backendsOfClients(Path host, int port) throws IOException {
    List<String> reached = new ArrayList<>();
    for (int i = 1; i <= 100; i++) {
      try (Socket socket = ServiceRig.inside(host, () -> SocketChannel.open().socket())) {
        socket.setSoTimeout(15_000);
        socket.bind(new InetSocketAddress("127.0.1." + i, 0));
        socket.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 15_000);
        reached.add(backend(ask(socket)));
      }
    }
    return reached;
  }

  private void update(String service, String key, String value) {
    var change = new ServiceUpdate(null, new TreeMap<>(Map.of(key, value)));
    lab.client(1).call("PATCH", "/v1/services/" + service, change, ServiceView.class);
  }

  private Stream<BackendView> backends(String service) {
    return Objects.requireNonNull(lab.client(1).service(service).backends()).stream();
  }
}
