package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static io.weft.lab.acceptance.ServiceRig.ask;
import static io.weft.lab.acceptance.ServiceRig.connect;
import static io.weft.lab.acceptance.ServiceRig.untilRound;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Partition;
import io.weft.node.api.view.LabelsRequest;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.testing.Dig;
import io.weft.testing.Programs;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Load-balanced services on real agents, under faults. */
@Tag("netns")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ServiceFaultsTest {
  private AcceptanceLab lab;
  private ServiceRig rig;
  private ServiceView web;

  @BeforeAll
  void start() throws Exception {
    lab = AcceptanceLab.up(3);
    rig = new ServiceRig(lab);
    web = rig.create("web", "--health-timeout 10s");
  }

  @BeforeEach
  void allBackendsServe() throws Exception {
    lab.untilAllAlive();
    rig.untilRound(web, "b1", "b2", "b3");
  }

  @AfterAll
  void stop() throws IOException {
    try (var _ = lab) {
      if (rig != null) {
        rig.close();
      }
    }
  }

  @Test
  void eachSideOfAPartitionUsesTheBackendsItReaches() throws Exception {
    lab.lab().partition(Partition.parse("1,2/3", false, 3));
    try {
      rig.untilRound(web, "b1", "b2");
      untilRound(rig.endpoints.get(2).netns(), web.ip(), 80, "b3");
    } finally {
      lab.lab().heal();
    }
  }

  @Test
  void connectionsOutliveTheAgent_INV_NET_4() throws Exception {
    try (Socket held = connect(rig.client.netns(), web.ip(), 80)) {
      String before = ask(held);
      lab.lab().kill(1);
      rig.untilRound(web, "b1", "b2", "b3");
      lab.lab().start(1);
      lab.untilAllAlive();
      rig.weft("service weight web b2 2");
      rig.untilRound(web, "b1", "b2", "b2", "b3");
      rig.weft("service weight web b2 1");
      assertThat(ask(held)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionsSurviveAGatewayComingAndGoing(boolean withPolicy) throws Exception {
    Map<Socket, String> idle = new LinkedHashMap<>();
    Map<Socket, String> busy = new LinkedHashMap<>();
    var finished = new AtomicBoolean();
    try {
      if (withPolicy) {
        rig.applyPolicy(new PolicyRuleView(new TreeMap<>(), null, null, List.of("tcp/8080")));
      }
      untilOwnZone(withPolicy ? 2 : 1);
      connectToEachBackend(idle);
      connectToEachBackend(busy);
      var traffic =
          new FutureTask<>(() -> {
            while (!finished.get()) {
              assertSameBackends(busy);
            }
            return true;
          });
      Thread.ofPlatform().daemon().start(traffic);
      rig.create("public", "--publish 8000:80");
      untilOwnZone(0);
      assertSameBackends(idle);
      rig.weft("service rm public");
      untilOwnZone(withPolicy ? 2 : 1);
      assertSameBackends(idle);
      finished.set(true);
      traffic.get();
    } finally {
      for (var held : List.of(idle, busy)) {
        for (Socket socket : held.keySet()) {
          socket.close();
        }
      }
      if (lab.client(1).services().services().size() > 1) {
        lab.client(1).removeService("public");
      }
      if (withPolicy) {
        lab.client(1).removePolicy(ServiceRig.NETWORK);
      }
    }
  }

  /** In both families, and also from a backend, whose calls to itself have source NAT. */
  private void connectToEachBackend(Map<Socket, String> held) throws IOException {
    String ip6 = Objects.requireNonNull(web.ip6());
    for (Path client : List.of(rig.client.netns(), rig.endpoints.getFirst().netns())) {
      for (String ip : List.of(web.ip(), ip6)) {
        for (int i = 0; i < rig.endpoints.size(); i++) {
          Socket socket = connect(client, ip, 80);
          held.put(socket, ask(socket));
        }
      }
    }
  }

  /**
   * Waits until this many of the owned policy table and the others give the network a conntrack
   * zone of its own.
   */
  private void untilOwnZone(int kinds) throws Exception {
    until(
        kinds + " kinds of table set a zone",
        () ->
            Stream.of(lab.sh(1, "nft list ruleset").split("(?m)^table "))
                    .filter(table -> table.lines().anyMatch(ServiceFaultsTest::setsOwnZone))
                    .map(table -> table.contains("weft-policy-owned"))
                    .distinct()
                    .count()
                == kinds);
  }

  /** Ignores the rule for services' replies to an exposed host, which have left the bridge. */
  private static boolean setsOwnZone(String rule) {
    return rule.matches(".*ct zone set [1-9].*") && !rule.contains("iifname \"wfh");
  }

  private static void assertSameBackends(Map<Socket, String> held) throws IOException {
    for (var connection : held.entrySet()) {
      assertThat(ask(connection.getKey())).isEqualTo(connection.getValue());
    }
  }

  @Test
  void metricsCountBackendsAndConnections() {
    assertThat(lab.sh(1, "curl -sS --noproxy '*' http://127.0.0.1:7941/metrics"))
        .contains("weft_service_backends{service=\"web\",state=\"healthy\"} 3")
        .contains("weft_service_active_backends{service=\"web\"} 3")
        .containsPattern("weft_service_connections_total.service=\"web\". [1-9]");
  }

  @Test
  void damageIsRepaired() throws Exception {
    for (String damage :
        List.of(
            "nft flush ruleset",
            "ip rule del priority 7940",
            "ip link del wfs1000001",
            "ip link del wfb1000001")) {
      lab.sh(1, damage);
      rig.untilRound(web, "b1", "b2", "b3");
      untilRound(rig.client.netns(), Objects.requireNonNull(web.ip6()), 80, "b1", "b2", "b3");
    }
  }

  @Test
  void anExposedHostIsAClient() throws Exception {
    rig.weft("expose " + ServiceRig.NETWORK);
    untilRound(
        Path.of(lab.lab().status().hosts().getFirst().netns()), web.ip(), 80, "b1", "b2", "b3");
    rig.weft("unexpose " + ServiceRig.NETWORK);
  }

  @Test
  void dnsAndServicesPreferTheLocalRegion() throws Exception {
    Programs.require("dig");
    var near = lab.attach(2, ServiceRig.NETWORK, "db");
    var far = lab.attach(3, ServiceRig.NETWORK, "db");
    Supplier<String> db = () -> Dig.query(rig.client.netns(), "+short db");
    until("both replicas resolve", () -> db.get().lines().count() == 2);
    for (int host = 1; host <= 2; host++) {
      lab.client(host).labels(new LabelsRequest(new TreeMap<>(Map.of("region", "eu")), null));
    }
    rig.untilRound(web, "b1", "b2");
    until("the near replica resolves", () -> db.get().equals(near.view().ip()));
    lab.client(2).detach("db");
    until("the far replica resolves", () -> db.get().equals(far.view().ip()));
    lab.client(1).labels(new LabelsRequest(null, List.of("region")));
  }
}
