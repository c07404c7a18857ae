package io.weft.chaos.workload;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.StuckException;
import io.weft.chaos.traffic.Prober;
import io.weft.chaos.traffic.Responder;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicySpecView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.ServiceRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The application that the {@code features} workload deploys, and its changes. Every host has a
 * client and a server. Three hosts, which rotate with the rounds, also have a LAN and make the
 * changes.
 */
final class Deployment {
  static final String CLIENT = "client";
  static final String SERVER = "server";

  /** A client on a reserved address. */
  static final String TENANT = "tenant";

  /** The endpoint that takes over the tenant's address on another host. It is not a client. */
  static final String HEIR = "heir";

  static final int STEADY_PORT = 7001;
  static final int FAILING_PORT = 7002;
  static final int REVOKED_PORT = 7003;
  static final int GRANTED_PORT = 7004;
  static final int CLOSED_PORT = 7005;

  /** Advertised by the second and third host. Every LAN has a machine at .9 in both subnets. */
  static final String STEADY_LAN = "198.51.100.";

  /** Advertised by the first host and, until it withdraws, the second. */
  static final String MOVING_LAN = "203.0.113.";

  static final String SETUP = "setup";
  static final String POLICY = "replace-policy";
  static final String RELEASE = "release-address";
  static final String REUSE = "reuse-address";
  static final String STOP = "stop-backend";
  static final String WITHDRAW = "withdraw-route";

  private static final String LAN = "lan";

  /** An action that is safe to repeat, and the change that must come before it. */
  record Change(String name, String host, @Nullable String after, Runnable action) {}

  final RoundNetwork network;
  final List<String> hosts;
  final String first;
  final String second;
  final String third;

  private final LiveCluster cluster;
  private final Prober prober;
  private final Map<String, String> addresses = new ConcurrentHashMap<>();
  private @Nullable Responder failing;
  private volatile boolean released;
  private volatile boolean reused;
  private volatile boolean withdrawn;

  Deployment(LiveCluster cluster, Prober prober, int round) {
    this.cluster = cluster;
    this.prober = prober;
    network = new RoundNetwork(cluster);
    hosts = new ArrayList<>(cluster.hosts());
    Collections.rotate(hosts, 1 - round);
    first = hosts.get(0);
    second = hosts.get(1);
    third = hosts.get(2);
  }

  Path namespace(String host, String role) {
    return network.place(host, role).here();
  }

  String address(String host, String role) {
    return Objects.requireNonNull(addresses.get(name(host, role)));
  }

  static String name(String host, String role) {
    return role + "-" + host;
  }

  String reusedAddress() {
    return network.reserved(1);
  }

  String serviceAddress(int port) {
    return network.reserved(2 + port - STEADY_PORT);
  }

  void create(Client client) {
    network.makeWithReserved(client);
    listen();
    List.of(first, second, third).forEach(this::connectLan);
    Path _ = namespace(third, HEIR); // before a fault is in the way
    StuckException.unlessDone(() -> {
      allowClients(REVOKED_PORT);
      denyServerEgress();
      List.of(STEADY_PORT, FAILING_PORT).forEach(this::createService);
      for (String host : hosts) {
        new NetworkCalls(cluster).catchUp(client, host);
        provision(host);
      }
    });
    network.awaitDirectTunnels();
  }

  private void listen() {
    for (String host : hosts) {
      prober.listen(namespace(host, CLIENT), STEADY_PORT);
      for (int port = STEADY_PORT; port <= CLOSED_PORT; port++) {
        Responder responder = prober.listen(namespace(host, SERVER), port);
        if (host.equals(third) && port == FAILING_PORT) {
          failing = responder;
        }
      }
    }
  }

  private void connectLan(String host) {
    Path lan = namespace(host, LAN);
    String configure =
        "ip address add %1$s%3$d/24 dev lan && ip address add %2$s%3$d/24 dev lan && ip link set lan up";
    run(
        cluster.network(host),
        "ip link delete lan; ip link add lan type veth peer name lan netns '" + lan + "'");
    run(cluster.network(host), configure.formatted(STEADY_LAN, MOVING_LAN, 1));
    run(new HostNetwork(lan.toString()), configure.formatted(STEADY_LAN, MOVING_LAN, 9));
    prober.listen(lan, STEADY_PORT);
  }

  private static void run(HostNetwork where, String command) {
    if (!where.run(command)) {
      throw new ClusterException("cannot set up a LAN in " + where.path() + ": " + command);
    }
  }

  private void allowClients(int port) {
    List<String> ports =
        Stream.of(STEADY_PORT, FAILING_PORT, port)
            .flatMap(p -> Stream.of("tcp/" + p, "udp/" + p))
            .toList();
    cluster
        .client(first)
        .applyPolicy(
            serverPolicy(
                "-in", List.of(new PolicyRuleView(labels(CLIENT), null, null, ports)), null));
  }

  private void denyServerEgress() {
    PolicySpecView spec =
        new PolicySpecView(
            new PolicySpecView.PolicySelector(labels(SERVER), List.of()), null, List.of());
    cluster.client(first).applyPolicy(serverPolicy("-out", List.of(), spec));
  }

  private void createService(int port) {
    BalancerView balancer =
        new BalancerView(
            labels(SERVER),
            List.of(Integer.toString(port), port + "/udp"),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null);
    cluster
        .client(first)
        .createService(
            new ServiceRequest(serviceName(port), network.name(), serviceAddress(port), balancer));
  }

  private String serviceName(int port) {
    return network.name() + "-" + port;
  }

  private static SortedMap<String, String> labels(String role) {
    return new TreeMap<>(Map.of("role", role.equals(TENANT) ? CLIENT : role));
  }

  /** Gives a host the endpoints and routes that it lacks. */
  void provision(String host) {
    attach(host, CLIENT, null);
    attach(host, SERVER, null);
    if (host.equals(first) && !released) {
      attach(host, TENANT, reusedAddress());
    }
    if (host.equals(third) && reused) {
      attach(host, HEIR, reusedAddress());
    }
    for (String lan : advertised(host)) {
      Map<String, Object> request =
          Map.of(
              "network",
              network.name(),
              "subnets",
              List.of(lan + "0/24"),
              "metric",
              host.equals(second) ? 1 : 2);
      cluster.client(host).call("POST", "/v1/routes", request, JsonNode.class);
    }
  }

  private List<String> advertised(String host) {
    return switch (hosts.indexOf(host)) {
      case 0 -> List.of(MOVING_LAN);
      case 1 -> withdrawn ? List.of(STEADY_LAN) : List.of(STEADY_LAN, MOVING_LAN);
      case 2 -> List.of(STEADY_LAN);
      default -> List.of();
    };
  }

  private Optional<EndpointView> find(String host, String role) {
    return network.ownedBy(host).stream()
        .filter(endpoint -> endpoint.name().equals(name(host, role)))
        .findFirst();
  }

  private void attach(String host, String role, @Nullable String ip) {
    AttachRequest request =
        new AttachRequest(
            network.name(),
            network.place(host, role).there().toString(),
            ip,
            name(host, role),
            labels(role),
            null,
            null,
            role.equals(CLIENT),
            null,
            null);
    addresses.put(
        name(host, role),
        find(host, role).orElseGet(() -> cluster.client(host).attach(request)).ip());
  }

  List<Change> changes() {
    return List.of(
        new Change(POLICY, first, null, () -> allowClients(GRANTED_PORT)),
        new Change(RELEASE, first, null, this::releaseAddress),
        new Change(REUSE, third, RELEASE, this::reuseAddress),
        new Change(STOP, third, null, () -> Objects.requireNonNull(failing).close()),
        new Change(WITHDRAW, second, null, this::moveRoute));
  }

  private void releaseAddress() {
    released = true;
    find(first, TENANT).ifPresent(tenant -> cluster.client(first).detach(tenant.id()));
  }

  private void reuseAddress() {
    reused = true;
    attach(third, HEIR, reusedAddress());
  }

  private void moveRoute() {
    withdrawn = true;
    withdraw(second, MOVING_LAN);
    // Or a stale route could still work.
    run(
        new HostNetwork(namespace(second, LAN).toString()),
        "ip address flush to " + MOVING_LAN + "9");
  }

  private void withdraw(String host, String lan) {
    String path = "/v1/routes/" + network.name() + "?subnets=" + ApiClient.encoded(lan + "0/24");
    try {
      cluster.client(host).call("DELETE", path, null, JsonNode.class);
    } catch (ApiException e) {
      if (e.kind() != ErrorKind.NOT_FOUND_OR_FALSE) {
        throw e;
      }
    }
  }

  void remove() {
    StuckException.unlessDone(() -> {
      hosts.forEach(host -> advertised(host).forEach(lan -> withdraw(host, lan)));
      List.of(STEADY_PORT, FAILING_PORT)
          .forEach(port -> cluster.client(first).removeService(serviceName(port)));
    });
    network.remove();
    List.of(first, second, third).forEach(host -> run(cluster.network(host), "ip link delete lan"));
  }

  private PolicyView serverPolicy(
      String suffix, List<PolicyRuleView> allow, @Nullable PolicySpecView spec) {
    return new PolicyView(
        network.name() + suffix,
        network.name(),
        labels(SERVER),
        allow,
        spec,
        null,
        null,
        null,
        null,
        null);
  }
}
