package io.weft.lab.demo;

import io.weft.lab.Lab;
import io.weft.lab.LabOptions;
import io.weft.lab.Ping;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.TunnelView;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/** The demo steps that create a network, attach endpoints and send traffic. */
final class NetworkSteps {
  private static final String NETWORK = "demo";
  private static final String SUBNET = "10.42.0.0/16";
  private static final int PAYLOAD_BYTES = 56;
  private static final int PING_TIMEOUT_MILLIS = 500;

  private final Lab lab;
  private final int hosts;
  private final List<Path> namespaces = new ArrayList<>();
  private final List<EndpointView> endpoints = new ArrayList<>();
  private String driver;
  private int mtu;

  NetworkSteps(Lab lab, LabOptions options) {
    this.lab = lab;
    this.hosts = options.hosts();
    this.driver = options.driver();
  }

  /** The first host's driver, or the requested one until a network exists. */
  String driver() {
    return driver;
  }

  /** Opens the namespace of a host's endpoint, once they are attached. */
  NetworkNamespace openEndpoint(int host) {
    return NetworkNamespace.open(namespaces.get(host - 1));
  }

  /** The address of a host's endpoint, once they are attached. */
  InetAddress address(int host) throws IOException {
    return InetAddress.getByName(endpoints.get(host - 1).ip());
  }

  static String endpointName(int host) {
    return "demo" + host;
  }

  String createNetwork() {
    NetworkView network = client(1).createNetwork(NetworkCreation.overlay(NETWORK, SUBNET, null));
    mtu = network.mtu();
    driver = client(1).status().driver();
    return "network " + NETWORK + ": " + SUBNET + ", VNI " + network.vni() + ", MTU " + mtu;
  }

  String attachEndpoints() throws IOException {
    for (int host = 1; host <= hosts; host++) {
      int here = host;
      Path namespace = lab.newEndpointNamespace();
      namespaces.add(namespace);
      // Replication to this host may lag.
      Polling.await(
          "host " + host + " knows the network",
          () ->
              client(here).networks().networks().stream()
                  .anyMatch(network -> network.name().equals(NETWORK)));
      endpoints.add(
          client(host)
              .attach(
                  new AttachRequest(
                      NETWORK,
                      namespace.toString(),
                      null,
                      endpointName(host),
                      null,
                      null,
                      null,
                      /* dns= */ true,
                      null,
                      null)));
    }
    return endpoints.stream().map(EndpointView::ip).collect(Collectors.joining(", "));
  }

  String pingAll() throws IOException {
    double slowest = 0;
    int ways = 0;
    for (int from = 1; from <= hosts; from++) {
      try (NetworkNamespace namespace = openEndpoint(from);
          Ping ping = new Ping(namespace)) {
        for (int to = 1; to <= hosts; to++) {
          if (from != to) {
            InetAddress address = address(to);
            String what =
                "host " + from + " reaches host " + to + " at " + address.getHostAddress();
            slowest = Math.max(slowest, awaitPing(ping, address, PAYLOAD_BYTES, what));
            // Full-size packets detect an MTU black hole.
            int full = mtu - Ping.OVERHEAD_BYTES;
            slowest =
                Math.max(slowest, awaitPing(ping, address, full, what + " with " + mtu + " B"));
            ways++;
          }
        }
      }
    }
    return String.format(
        Locale.ROOT,
        "%d of %d paths, small and full-size packets, slowest %.1f ms",
        ways,
        hosts * (hosts - 1),
        slowest);
  }

  private static double awaitPing(Ping ping, InetAddress to, int payloadBytes, String what) {
    OptionalDouble[] answer = {OptionalDouble.empty()};
    Polling.await(
        what,
        () -> {
          answer[0] = ping.once(to, payloadBytes, PING_TIMEOUT_MILLIS);
          return answer[0].isPresent();
        });
    return answer[0].orElse(0);
  }

  String checkTunnels() {
    Set<String> drivers = new HashSet<>();
    for (int host = 1; host <= hosts; host++) {
      ApiClient client = client(host);
      Polling.await(
          "host " + host + " has " + (hosts - 1) + " tunnels up",
          () -> up(client.tunnels().tunnels()) >= hosts - 1);
      client.tunnels().tunnels().forEach(tunnel -> drivers.add(tunnel.driver()));
    }
    String list = drivers.stream().sorted().collect(Collectors.joining(", "));
    return drivers.contains("clear")
        ? "driver " + list + ": NOT ENCRYPTED"
        : "every pair has an ESP tunnel up, driver " + list;
  }

  private static long up(List<TunnelView> tunnels) {
    return tunnels.stream().filter(tunnel -> tunnel.state().equals("up")).count();
  }

  private ApiClient client(int host) {
    return new ApiClient(lab.socket(host));
  }
}
