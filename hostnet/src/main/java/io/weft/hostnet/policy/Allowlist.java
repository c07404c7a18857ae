package io.weft.hostnet.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The domain rules that select an endpoint.
 *
 * @param closed the network's own addresses, which no name opens
 */
record Allowlist(Map<String, List<Entry>> byPattern, List<IpPrefix> closed) {
  static final Allowlist NONE = new Allowlist(Map.of(), List.of());

  /** A domain, and the set that opens its rule's ports. */
  record Entry(DomainPeer domain, String set) {}

  static Allowlist of(FilterNetwork network, FilterNetwork.Port port) {
    Map<String, List<Entry>> byPattern = new HashMap<>();
    for (FilterPolicy policy : network.selecting(port, PolicyDirection.EGRESS)) {
      for (FilterPolicy.Rule rule : policy.rules()) {
        if (!rule.domains().isEmpty()) {
          String set = SetNames.granted(network.vni(), rule);
          for (DomainPeer domain : rule.domains()) {
            byPattern
                .computeIfAbsent(domain.enclosingPattern(), _ -> new ArrayList<>())
                .add(new Entry(domain, set));
          }
        }
      }
    }
    return new Allowlist(byPattern, closedIn(network));
  }

  static List<IpPrefix> closedIn(FilterNetwork network) {
    return Stream.concat(network.subnets().stream(), Stream.of(SourceRules.LINK_LOCAL)).toList();
  }

  /** The entries that match a lowercase name, most specific first. */
  List<Entry> matching(String name) {
    List<Entry> found = new ArrayList<>(byPattern.getOrDefault(name, List.of()));
    for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
      found.addAll(byPattern.getOrDefault("*" + name.substring(dot), List.of()));
    }
    found.removeIf(entry -> !entry.domain().matches(name));
    return found;
  }

  /** The entries under which the name opens this address. */
  List<Entry> opening(String name, InetAddress address) {
    IpAddress ip = IpAddress.of(address);
    return closed.stream().anyMatch(subnet -> subnet.contains(ip))
        ? List.of()
        : matching(name).stream().filter(entry -> entry.domain().permits(address)).toList();
  }
}
