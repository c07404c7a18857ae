package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Entries that an agent keeps in the kernel, as iproute2 lists and deletes them. */
enum KernelTable {
  /** Bridges and VXLAN devices. */
  SABOTAGE(
      "Weft devices",
      "ip -o link show | grep -oP '^[0-9]+: \\Kwf[bx][0-9]+(t[0-9]+)?(?=[:@])'",
      "ip link delete $1"),
  FDB(
      "forwarding entries",
      "bridge fdb show | grep ' dev wfx[0-9]* dst '",
      "bridge fdb del $1 dev $3 dst $5 self"),
  NEIGHBOURS(
      "neighbours",
      "ip neigh show nud permanent | grep ' dev wfx[0-9]* '",
      "ip neigh del $1 dev $3"),
  SAS(
      "kernel driver's security associations",
      "ip -o xfrm state | grep 'proto esp'",
      "ip xfrm state flush"),
  POLICIES(
      "kernel driver's IPsec policies",
      "ip -o xfrm policy | grep 'proto esp'",
      "ip xfrm policy flush");

  private final String words;
  private final String list;
  private final String delete;

  KernelTable(String words, String list, String delete) {
    this.words = words;
    this.list = list;
    this.delete = delete;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The name of this table's entries in messages. */
  String words() {
    return words;
  }

  /**
   * Whether this is an IPsec table, whose entries are per peer and are deleted together rather than
   * one by one.
   */
  boolean isOfIpsec() {
    return this == SAS || this == POLICIES;
  }

  boolean hasAny(LiveCluster cluster, String host) {
    return cluster.run(host, list);
  }

  /** Deletes all entries, and returns whether the kernel confirmed any deletion. */
  boolean empty(LiveCluster cluster, String host) {
    String each =
        """
        all=$(%s) || exit
        code=1
        while read -r one; do set -- $one; %s && code=0; done <<<"$all"
        exit $code
        """
            .formatted(list, delete);
    return cluster.run(host, isOfIpsec() ? list + " && " + delete : each);
  }

  /** Whether the table has every entry that the host currently needs. */
  boolean isWhole(LiveCluster cluster, String host) {
    String checks =
        needed(cluster, host)
            .map(text -> " && grep -qwF '" + text + "' <<<\"$all\"")
            .collect(Collectors.joining());
    return cluster.run(host, "all=$(" + list + "); true" + checks);
  }

  /** The strings that the table's listing must contain. */
  private Stream<String> needed(LiveCluster cluster, String host) {
    return switch (this) {
      case SABOTAGE -> devices(cluster.client(host));
      case FDB, NEIGHBOURS -> remote(cluster.client(host)).map(EndpointView::mac);
      case SAS ->
          cluster.hosts().stream()
              .map(cluster::address)
              .flatMap(address -> Stream.of("src " + address, "dst " + address));
      case POLICIES -> Stream.of("dir in", "dir out");
    };
  }

  private static Stream<String> devices(ApiClient agent) {
    List<String> networks = networksOf(agent.status().node(), agent.endpoints().endpoints());
    boolean taps = String.valueOf(agent.status().driverWhy()).contains("; TAP ports");
    List<String> names = taps ? List.of("wfb%d", "wfx%d", "wfx%dt0") : List.of("wfb%d", "wfx%d");
    return agent.networks().networks().stream()
        .filter(network -> networks.contains(network.name()))
        .flatMap(network -> names.stream().map(name -> name.formatted(network.vni())));
  }

  /** Other hosts' endpoints in the networks where this host has an endpoint. */
  private static Stream<EndpointView> remote(ApiClient agent) {
    String self = agent.status().node();
    List<EndpointView> all = agent.endpoints().endpoints();
    List<String> networks = networksOf(self, all);
    return all.stream().filter(e -> !e.host().equals(self) && networks.contains(e.network()));
  }

  private static List<String> networksOf(String node, List<EndpointView> all) {
    return all.stream().filter(e -> e.host().equals(node)).map(EndpointView::network).toList();
  }
}
