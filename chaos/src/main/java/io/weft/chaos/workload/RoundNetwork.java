package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.Namespace;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.nemesis.StuckException;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.simulator.history.OperationType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The network that a round's endpoints are in, and the namespaces that they live in. */
final class RoundNetwork {
  /**
   * Counts the networks, so that each gets a new subnet. Removed subnets are quarantined, and runs
   * may share a cluster.
   */
  private static final AtomicInteger MADE = new AtomicInteger();

  /** The namespaces by cluster, then by host and role. Rounds reuse them. */
  private static final Map<LiveCluster, Map<String, Namespace>> PLACES =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final LiveCluster cluster;
  private final int number = MADE.incrementAndGet();

  RoundNetwork(LiveCluster cluster) {
    this.cluster = cluster;
  }

  String name() {
    return "n" + number;
  }

  Namespace place(String host) {
    return place(host, "");
  }

  Namespace place(String host, String role) {
    return PLACES
        .computeIfAbsent(cluster, _ -> new ConcurrentHashMap<>())
        .computeIfAbsent(host + " " + role, _ -> cluster.newNamespace(host));
  }

  private String address(int last) {
    return "10.%d.%d.%d".formatted(128 + number / 64 % 64, number % 64 * 4, last);
  }

  /** An address in the range of {@link #makeWithReserved}. */
  String reserved(int index) {
    return address(240 + index);
  }

  void makeWithReserved(Client client) {
    make(client, 28, reserved(0) + "/28");
  }

  /** Creates the network, and waits until all hosts know it. */
  void make(Client client, @Nullable Integer hostBlock) {
    make(client, hostBlock, null);
  }

  private void make(Client client, @Nullable Integer hostBlock, @Nullable String reserved) {
    NetworkCalls calls = new NetworkCalls(cluster);
    int length = hostBlock == null ? 24 : 22; // of small blocks each host takes several
    String subnet = address(0) + "/" + length;
    NetworkCreation request =
        NetworkCreation.overlay(name(), subnet, null).withBlocks(hostBlock, reserved);
    String first = cluster.hosts().getFirst();
    Retry.until(
        "the network of the round is created",
        () -> calls.create(client, first, request) == OperationType.OK);
    for (String host : cluster.hosts()) {
      Namespace _ = place(host); // before a fault is in the way
      calls.catchUp(client, host);
    }
  }

  void awaitDirectTunnels() {
    // A tunnel that the last round left on a relay would suffer from faults of a third host.
    if (cluster.hosts().stream().noneMatch(cluster::isBehindNat)) {
      Retry.until(
          "all tunnels are direct", () -> cluster.hosts().stream().allMatch(this::isDirect));
    }
  }

  private boolean isDirect(String host) {
    return cluster.client(host).tunnels().tunnels().stream()
        .allMatch(tunnel -> tunnel.via().isEmpty() && !tunnel.overTls());
  }

  EndpointView attach(String host) {
    return cluster
        .client(host)
        .attach(AttachRequest.withDefaults(name(), place(host).there().toString()));
  }

  /** All of this network's endpoints that a host lists. */
  List<EndpointView> shownBy(String host) {
    return cluster.client(host).endpoints().endpoints().stream()
        .filter(endpoint -> endpoint.network().equals(name()))
        .toList();
  }

  /** The endpoints that the host lists as its own. */
  List<EndpointView> ownedBy(String host) {
    String self = cluster.client(host).status().node();
    return shownBy(host).stream().filter(endpoint -> endpoint.host().equals(self)).toList();
  }

  /** Removes the network and its endpoints. This cleanup is not recorded in the history. */
  void remove() {
    for (String host : cluster.hosts()) {
      StuckException.unlessDone(
          () -> ownedBy(host).forEach(endpoint -> cluster.client(host).detach(endpoint.id())));
    }
    Retry.until("the network of the round is removed", this::removed);
  }

  private boolean removed() {
    try {
      cluster.client(cluster.hosts().getFirst()).removeNetwork(name());
      return true;
    } catch (ApiException e) {
      return e.line().startsWith("there is no network");
    }
  }
}
