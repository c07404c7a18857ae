package io.weft.lab.acceptance.policy;

import static io.weft.lab.acceptance.ServiceRig.ask;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.ServiceRig;
import io.weft.lab.acceptance.TestBackend;
import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.Rotation;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Connection limits, from a service's spec to real connections. The client and backend c are on
 * host 1, whose manager runs only when a test calls it.
 */
@Tag("netns")
@Tag("ci")
class ConnectionLimitTest {
  private static final List<String> ADDRESSES = List.of("10.32.9.9", "fd00::99");
  private static final String REFUSED = "refused";
  private static final Table TABLE = Table.inet("weft-services");

  @AutoClose private final PolicyRig rig = new PolicyRig(UnaryOperator.identity());
  private final PolicyRig.Node host = rig.one;
  private final Pod client = rig.attach(host, Map.of());
  private final Map<String, Pod> pods =
      new TreeMap<>(
          Map.of(
              "a", rig.attach(rig.two, Map.of("v", "stable")),
              "b", rig.attach(rig.two, Map.of("v", "stable")),
              "c", rig.attach(host, Map.of("v", "canary"))));
  private final List<TestBackend> servers =
      pods.keySet().stream().map(name -> new TestBackend(name, pods.get(name).netns())).toList();
  private final Map<String, BackendState> states = new HashMap<>();
  private final Map<String, String> options =
      new HashMap<>(Map.of("ports", "80:8080,81:8080,80:8080/udp"));

  /** The open connections, and their backends. */
  private final Map<Socket, String> held = new ConcurrentHashMap<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : held.keySet()) {
      socket.close();
    }
    for (TestBackend server : servers) {
      server.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"round-robin", "source-hash", "least-connections"})
  void aBurstOverBothFamiliesAndPortsFillsEachBackendExactly(String algorithm) throws Exception {
    options.put("algorithm", algorithm);
    serve(7);
    assertThat(burst(60)).isEqualTo(Map.of("a", 7, "b", 7, "c", 7, REFUSED, 39));
    assertThat(host.sh("nft list table inet weft-services")).contains("size 7");
    try (DatagramSocket flow = ServiceRig.flow(client.netns(), ADDRESSES.getFirst(), 80)) {
      assertThat(ask(flow)).as("UDP has no limit").matches("[abc] .*");
    }
  }

  @Test
  void aConnectionFreesItsPlaceHoweverItCloses() throws Exception {
    serve(1);
    burst(3);
    for (int i = 0; i < 12; i++) {
      String backend = List.of("a", "b", "c").get(i % 3);
      Socket socket = take(backend);
      switch (i / 3) {
        case 0 -> socket.setSoLinger(true, 0);
        case 1 -> { // the backend closes first, and the client's socket stays
          socket.getOutputStream().write("GET /healthz \n".getBytes(US_ASCII));
          assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
          held.put(socket, "half-closed");
        }
        default -> {}
      }
      if (!held.containsKey(socket)) {
        socket.close();
      }
      assertThat(open(i)).isEqualTo(backend);
      assertThat(open(i)).isEqualTo(REFUSED);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 1", "2, 0, 1", "40, 39, 1", "10, 0, 4"})
  void aLimitDoesNotLimitTheRate(int limit, int idle, int clients) throws Exception {
    pods.keySet().retainAll(Set.of("c"));
    serve(limit);
    for (int i = 0; i < idle; i++) {
      assertThat(open(i)).isEqualTo("c");
    }
    Callable<Void> churn =
        () -> {
          for (int i = 0; i < 300; i++) {
            ServiceRig.connect(client.netns(), ADDRESSES.get(i % 2), 80).close();
          }
          return null;
        };
    inParallel(Collections.nCopies(clients, churn));
    host.restart();
    serve(limit);
    churn.call();
    for (int i = idle; i < limit; i++) {
      assertThat(openWhenFree(i)).isEqualTo("c");
    }
    assertThat(burst(4)).isEqualTo(Map.of(REFUSED, 4));
  }

  @Test
  void shortConnectionsLeakNoPlace() throws Exception {
    serve(1);
    Callable<Void> churn =
        () -> {
          for (int i = 0; i < 250; i++) {
            assertThat(ask(client.netns(), ADDRESSES.get(i % 2), 80))
                .matches("[abc] .*|ConnectException");
          }
          return null;
        };
    inParallel(Collections.nCopies(6, churn));
    until("the sets are empty", () -> counted().isEmpty());
    for (int i = 0; i < 3; i++) {
      openWhenFree(i);
    }
    assertThat(burst(6)).isEqualTo(Map.of(REFUSED, 6));
  }

  /** Linux before 6.5 may never free an element that a rule deletes. */
  @Test
  void onlyAReusedIdIsDeletedAndNoPacketKeepsAPlaceAsItsPriority() throws Exception {
    pods.keySet().retainAll(Set.of("c"));
    serve(1);
    host.sh(
        """
        nft -f - <<'END'
        table inet watch { chain late { type filter hook prerouting priority 900; meta priority != 0 counter; }; }
        END
        """);
    assertThat(burst(3)).isEqualTo(Map.of("c", 1, REFUSED, 2));
    take("c").close();
    assertThat(openWhenFree(0)).isEqualTo("c");
    assertThat(host.sh("nft list table inet watch")).contains("packets 0 ");
    assertThat(host.sh("nft list table inet weft-services").lines())
        .filteredOn(rule -> rule.contains("delete @"))
        .singleElement()
        .asString()
        .contains("delete @closed");
  }

  @Test
  void aFullGroupOverflowsToTheOthersThatHaveAShare() throws Exception {
    options.put("split", "v=stable:3,canary:1");
    serve(8);
    assertThat(burst(16)).isEqualTo(Map.of("a", 6, "b", 6, "c", 4));
    assertThat(burst(12)).isEqualTo(Map.of("a", 2, "b", 2, "c", 4, REFUSED, 4));

    options.put("split", "v=stable:1,canary:0");
    serve(9);
    assertThat(burst(8)).isEqualTo(Map.of("a", 1, "b", 1, REFUSED, 6));
  }

  @Test
  void countsSurviveChangesOfBackendsAndARestart() throws Exception {
    Pod late = pods.remove("c");
    serve(2);
    assertThat(burst(6)).isEqualTo(Map.of("a", 2, "b", 2, REFUSED, 2));

    pods.put("c", late);
    states.put("a", BackendState.UNHEALTHY);
    serve(2);
    assertThat(burst(6)).isEqualTo(Map.of("c", 2, REFUSED, 4));

    take("a").close();
    states.clear();
    pods.remove("b");
    serve(2);
    assertThat(openWhenFree(0)).isEqualTo("a");
    assertThat(burst(6)).isEqualTo(Map.of(REFUSED, 6));

    // Without conntrack's entries, only the sets that the last agent left know the counts.
    until("the closed connection has expired", () -> counted().size() == 4);
    Set<SetElement> before = counted();
    forgetConnections();
    host.restart();
    serve(2);
    assertThat(counted()).hasSize(4).isEqualTo(before);
    assertThat(burst(6)).isEqualTo(Map.of(REFUSED, 6));
  }

  @Test
  void aNewLimitCountsOpenConnectionsAndLeavesNothingBehind() throws Exception {
    serve(0);
    String unlimited = rules();
    assertThat(unlimited).doesNotContain("limit", "places-", "queue-", "picks-");
    assertThat(burst(12)).isEqualTo(Map.of("a", 4, "b", 4, "c", 4));

    serve(5);
    assertThat(burst(6)).isEqualTo(Map.of("a", 1, "b", 1, "c", 1, REFUSED, 3));
    serve(6);
    assertThat(burst(6)).isEqualTo(Map.of("a", 1, "b", 1, "c", 1, REFUSED, 3));
    serve(2);
    assertThat(burst(6)).isEqualTo(Map.of(REFUSED, 6));
    for (Socket socket : held.keySet()) {
      assertThat(ask(socket)).startsWith(held.get(socket));
      socket.close();
    }
    until("the sets are empty", () -> counted().isEmpty());

    serve(0);
    assertThat(rules()).isEqualTo(unlimited);
  }

  @Test
  void aRecountCorrectsWhatTheRulesCannotSee() throws Exception {
    serve(2);
    burst(6);
    Set<SetElement> before = counted();
    host.sh("nft delete table inet weft-services");
    until("the repaired table counts them", () -> resync().equals(before));
    assertThat(burst(6)).isEqualTo(Map.of(REFUSED, 6));

    forgetConnections();
    until("their places are free", () -> resync().isEmpty());
    assertThat(burst(8)).isEqualTo(Map.of("a", 2, "b", 2, "c", 2, REFUSED, 2));
  }

  @Test
  void aDetachedClientLosesItsPlaces() throws Exception {
    Pod stays = rig.attach(host, Map.of());
    serve(2);
    burst(5);
    try (Socket other = ServiceRig.connect(stays.netns(), ADDRESSES.getFirst(), 80)) {
      assertThat(counted()).hasSize(6);
      client.sh("ip link delete eth0");
      rig.pods.remove(client);
      until(
          "only the other client counts",
          () -> {
            serve(2);
            return counted().size() == 1;
          });
      assertThat(ask(other)).matches("[abc] .*");
    }
  }

  @Test
  void anUnansweredHandshakeLosesItsPlace() throws Exception {
    pods.keySet().retainAll(Set.of("a"));
    serve(1);
    Pod backend = pods.get("a");
    backend.sh("ip route add blackhole 10.32.0.1");
    assertThat(ServiceRig.probe(client.netns(), ADDRESSES.getFirst(), 80))
        .isEqualTo(ServiceRig.TIMEOUT);
    backend.sh("ip route del blackhole 10.32.0.1");
    assertThat(openWhenFree(0)).isEqualTo("a");
  }

  private void serve(int limit) {
    options.put("max-connections", "" + limit);
    var spec =
        ServiceOptions.parse(new LabelSelector(new TreeMap<>(Map.of("app", "web"))), options);
    var service =
        new Service(
            "web",
            "default",
            IpAddress.parse(ADDRESSES.getFirst()),
            IpAddress.parse(ADDRESSES.getLast()),
            spec,
            List.of());
    List<Backend> backends = new ArrayList<>();
    pods.forEach((name, pod) -> {
      BackendState state = states.getOrDefault(name, BackendState.HEALTHY);
      // With least connections, the others must catch up with a.
      int open = name.equals("a") && options.containsValue("least-connections") ? 3 : 0;
      backends.add(new Backend(new NodeId("a".repeat(64)), pod.record(), state, 1, false, open));
    });
    List<Frontend> frontends =
        Rotation.frontends(service, backends, true, _ -> true, NetworkPolicies.NONE);
    Map<InetAddress, MacAddress> macs = new HashMap<>();
    rig.pods.forEach(pod -> pod.record().ips().forEach(ip -> macs.put(ip, pod.record().mac())));
    List<IpPrefix> subnets = Stream.of("10.32.0.0/16", "fd00::/64").map(IpPrefix::parse).toList();
    Map<InetAddress, String> clients = new HashMap<>();
    for (Pod pod : rig.pods.stream().filter(pod -> pod.node().equals(host)).toList()) {
      pod.record().ips().forEach(ip -> clients.put(ip, DeviceNames.port(pod.record().id())));
    }
    host.hairpin();
    host.services =
        List.of(
            new ServiceNetwork(
                rig.network.vni(), subnets, false, clients, macs, frontends, Optional.empty()));
    assertThat(host.apply(host.plan(rig.pods), true).damage()).isEmpty();
  }

  private Set<SetElement> resync() {
    host.depth = ReconcileDepth.RESYNC;
    host.apply(host.plan(rig.pods), true);
    return counted();
  }

  private Set<SetElement> counted() {
    return host.kernel.nftables().elements(TABLE, set -> set.startsWith("holders-")).stream()
        .map(SetElement::mappedTo)
        .collect(Collectors.toSet());
  }

  /** The table's structure and the elements of its maps. */
  private String rules() {
    return Stream.of(host.sh("nft -s list table inet weft-services").split("[\n,{}]", -1))
        .map(String::strip)
        .filter(part -> !part.isEmpty() && !part.contains("expires") && !part.contains("elements"))
        .sorted()
        .toList()
        .toString();
  }

  private void forgetConnections() {
    host.kernel.conntrack().purge(Conntrack.Filter.ALL, _ -> true).join();
  }

  /** Opens connections concurrently and keeps them. Returns how many each backend got. */
  private Map<String, Integer> burst(int count) throws Exception {
    Map<String, Integer> outcomes = new TreeMap<>();
    inParallel(IntStream.range(0, count).<Callable<String>>mapToObj(i -> () -> open(i)).toList())
        .forEach(outcome -> outcomes.merge(outcome, 1, Integer::sum));
    return outcomes;
  }

  private static <T> List<T> inParallel(List<Callable<T>> tasks) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(tasks.size())) {
      List<T> results = new ArrayList<>();
      for (Future<T> result : threads.invokeAll(tasks)) {
        results.add(result.get());
      }
      return results;
    }
  }

  /** Consecutive numbers alternate between the families and, in a large burst, the ports. */
  private String open(int number) throws IOException {
    try {
      Socket socket =
          ServiceRig.connect(client.netns(), ADDRESSES.get(number % 2), 80 + number / 20 % 2);
      String backend = ask(socket).substring(0, 1);
      held.put(socket, backend);
      return backend;
    } catch (ConnectException _) {
      return REFUSED;
    }
  }

  private String openWhenFree(int number) throws Exception {
    String[] outcome = {REFUSED};
    until(
        "a place is free",
        () -> {
          outcome[0] = open(number);
          return !outcome[0].equals(REFUSED);
        });
    return outcome[0];
  }

  private Socket take(String backend) {
    Socket socket =
        held.keySet().stream().filter(s -> backend.equals(held.get(s))).findFirst().orElseThrow();
    held.remove(socket);
    return socket;
  }

  private void until(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError(what + ": never; " + host.sh("nft list sets inet"));
      }
      Thread.sleep(10);
    }
  }
}
