package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.Namespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkCreation;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Tests fencing (design/registry.md): a frozen host is evicted, its block is reassigned, and it
 * resumes. It must stay out and say so, and then joins as a new host.
 */
final class EvictionNemesis implements HostsNemesis {
  /**
   * The prefix length of the network and of its only block, so that every host needs that same
   * block.
   */
  private static final int PREFIX = 28;

  @Override
  public String name() {
    return "evict";
  }

  @Override
  public String description() {
    return "one host or the leader freezes, is removed, loses its address to another, and stays out until it joins again";
  }

  @Override
  public List<Victims> victims() {
    return List.of(Victims.ONE, Victims.LEADER);
  }

  @Override
  public ClusterSpec needs() {
    return ClusterSpec.of(ClusterSpec.Part.SHORT_QUARANTINE);
  }

  @Override
  public Turn turn() {
    return Turn.ORDERS;
  }

  @Override
  public boolean losesLogs() {
    return true;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    String host = hosts.getFirst();
    List<String> others =
        Victims.voters(cluster).stream().filter(one -> !one.equals(host)).toList();
    String heir = Victims.some(others, 1, random).getFirst();
    // From the RFC 2544 range, which no workload uses. The previous one may still be
    // quarantined.
    int number = random.nextInt(1 << 12);
    String subnet = "198.18.%d.%d/%d".formatted(number / 16, number % 16 * 16, PREFIX);
    String network = "evict" + number;
    cluster
        .client(host)
        .createNetwork(NetworkCreation.overlay(network, subnet, null).withBlocks(PREFIX, null));
    Namespace place = cluster.newNamespace(host);
    EndpointView stale = cluster.client(host).attach(request(place, network));
    return new Eviction(cluster, victims, host, heir, stale, place);
  }

  private static AttachRequest request(Namespace place, String network) {
    return AttachRequest.withDefaults(network, place.there().toString());
  }

  private record Eviction(
      LiveCluster cluster,
      Victims victims,
      String host,
      String heir,
      EndpointView stale,
      Namespace place)
      implements Disturbance {
    @Override
    public String kind() {
      return "evict-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("evict", List.of(host))
          .with("heir", heir)
          .with("ip", stale.ip())
          .parting(List.of(stale.host()));
    }

    @Override
    public List<String> parted() {
      return List.of(host);
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("comes-back", List.of(host));
    }

    @Override
    public List<String> mayEnd() {
      return List.of(host);
    }

    @Override
    public void strike() {
      cluster.freeze(List.of(host));
      ApiClient agent = cluster.client(heir);
      Retry.on(host + " is removed", () -> agent.removeNode(stale.host()));
      AttachRequest request = request(cluster.newNamespace(heir), stale.network());
      Retry.on(heir + " is given the block of " + host, () -> agent.attach(request));
    }

    @Override
    public void prove() {
      if (shown(heir).stream()
          .noneMatch(e -> e.ip().equals(stale.ip()) && !e.id().equals(stale.id()))) {
        throw new ApiException(ErrorKind.REFUSED, heir + " was not given " + stale.ip());
      }
    }

    @Override
    public void lift() {
      cluster.thaw(List.of(host));
    }

    @Override
    public void awaitRecovery() {
      Retry.until(
          host + " stays out, and says so (INV-SEC-8)",
          () ->
              cluster.alive(List.of(host)).isEmpty()
                  || cluster.client(host).status().warnings().stream()
                      .anyMatch(warning -> warning.code().equals("host-removed")));
      if (!cluster.alive(List.of(host)).isEmpty()) {
        cluster.kill(List.of(host));
      }
      ReplaceNemesis.empty(cluster.data(host));
      cluster.join(List.of(host));
      Retry.until(
          "%s gives up %s, which %s has now (INV-IPAM-1)".formatted(host, stale.ip(), heir),
          () -> shown(host).stream().noneMatch(e -> e.id().equals(stale.id())) && !hasAddress());
      Reconvergence.await(cluster, kind());
      ApiClient agent = cluster.client(heir);
      Retry.on(
          "the network " + stale.network() + " is removed",
          () -> {
            shown(heir).forEach(endpoint -> agent.detach(endpoint.id()));
            if (agent.networks().networks().stream()
                .anyMatch(n -> n.name().equals(stale.network()))) {
              agent.removeNetwork(stale.network());
            }
          });
    }

    /** Whether the kernel still has the stale address, regardless of what the agent reports. */
    private boolean hasAddress() {
      return !new HostNetwork(place.here().toString())
          .run("all=$(ip -o address show) && [[ $all != *' %s/'* ]]".formatted(stale.ip()));
    }

    private List<EndpointView> shown(String observer) {
      return cluster.client(observer).endpoints().endpoints().stream()
          .filter(endpoint -> endpoint.network().equals(stale.network()))
          .toList();
    }
  }
}
