package io.weft.hostnet.filter;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RouterAddresses;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Expands a network's shared groups into the addresses that each endpoint's own filter lists. */
public final class FilterResolver {
  private final FilterNetwork network;
  private final Map<FilterPolicy.Rule, List<IpPrefix>> peers = new HashMap<>();

  private FilterResolver(FilterNetwork network) {
    this.network = network;
  }

  /** Omits networks whose policies are unknown: their endpoints keep the filters that they have. */
  public static List<PortFilter> resolve(DesiredPolicy desired) {
    return resolve(desired, false);
  }

  /** {@code canReset} is whether the kernel can reject, for the policies that ask for it. */
  public static List<PortFilter> resolve(DesiredPolicy desired, boolean canReset) {
    List<PortFilter> filters = new ArrayList<>();
    for (FilterNetwork network : desired.networks()) {
      if (!network.known() || desired.revision() == 0) {
        continue;
      }
      FilterResolver resolver = new FilterResolver(network);
      for (FilterNetwork.Port port : network.ports().values()) {
        if (!port.port().netns().isEmpty()) {
          filters.add(
              new PortFilter(
                  port.port(),
                  desired.revision(),
                  resolver.allowed(port, PolicyDirection.INGRESS),
                  resolver.allowed(port, PolicyDirection.EGRESS),
                  port.port().isPod() ? resolver.gateway() : List.of(),
                  canReset ? resolver.rejectExcept(port) : Optional.empty()));
        }
      }
    }
    return filters;
  }

  private List<InetAddress> gateway() {
    return network.gateway().stream().map(IpPrefix::address).toList();
  }

  private Optional<List<Allowance>> allowed(FilterNetwork.Port port, PolicyDirection direction) {
    List<FilterPolicy> policies = network.selecting(port, direction);
    List<Allowance> allowed = new ArrayList<>();
    for (FilterPolicy.Rule rule :
        policies.stream().flatMap(p -> p.rules().stream()).distinct().toList()) {
      List<IpPrefix> addresses = peers.computeIfAbsent(rule, this::peersOf);
      if (rule.allPorts() || !rule.ports().isEmpty()) {
        allowed.add(new Allowance(addresses, rule.ports()));
      }
      for (NamedPort named : rule.namedPorts()) {
        if (direction == PolicyDirection.INGRESS) {
          named
              .resolve(port.identity().namedPorts())
              .ifPresent(number -> allowed.add(new Allowance(addresses, List.of(number))));
        } else {
          allowed.addAll(toNamedPort(rule, named));
        }
      }
    }
    return policies.isEmpty() ? Optional.empty() : Optional.of(allowed);
  }

  /**
   * The addresses to drop instead of reject; empty if no policy rejects. These are the network's
   * unknown addresses, which may belong to allowed endpoints that gossip has yet to announce.
   */
  private Optional<List<IpPrefix>> rejectExcept(FilterNetwork.Port port) {
    if (network.selecting(port, PolicyDirection.EGRESS).stream().noneMatch(FilterPolicy::reject)) {
      return Optional.empty();
    }
    List<IpPrefix> known = network.addresses().keySet().stream().map(IpPrefix::host).toList();
    return Optional.of(
        network.subnets().stream()
            .flatMap(subnet -> new IpBlock(subnet, known).prefixes())
            .toList());
  }

  private List<Allowance> toNamedPort(FilterPolicy.Rule rule, NamedPort named) {
    Map<PortRange, List<IpPrefix>> byNumber = new LinkedHashMap<>();
    network
        .addresses()
        .forEach((ip, owner) -> {
          if (selects(rule, owner)
              || rule.blocks().stream().anyMatch(block -> block.contains(IpAddress.of(ip)))) {
            named
                .resolve(owner.namedPorts())
                .ifPresent(number ->
                    byNumber
                        .computeIfAbsent(number, _ -> new ArrayList<>())
                        .add(IpPrefix.host(ip)));
          }
        });
    return byNumber.entrySet().stream()
        .map(e -> new Allowance(e.getValue(), List.of(e.getKey())))
        .toList();
  }

  private List<IpPrefix> peersOf(FilterPolicy.Rule rule) {
    Set<IpPrefix> found = new TreeSet<>();
    Set<IpPrefix> granted = new TreeSet<>();
    List<IpPrefix> others = new ArrayList<>();
    network
        .addresses()
        .forEach((ip, owner) -> {
          if (selects(rule, owner)) {
            found.add(IpPrefix.host(ip));
            granted.addAll(owner.allowed());
          } else {
            others.add(IpPrefix.host(ip));
          }
        });
    Stream.concat(
            rule.blocks().stream(), granted.stream().map(prefix -> new IpBlock(prefix, others)))
        .flatMap(IpBlock::prefixes)
        .forEach(found::add);
    if (rule.groups().contains(FilterNetwork.HOST)) {
      Stream.concat(gateway().stream(), RouterAddresses.all(network.subnets()).stream())
          .map(IpPrefix::host)
          .forEach(found::add);
    }
    return List.copyOf(found);
  }

  private static boolean selects(FilterPolicy.Rule rule, FilterNetwork.Identity peer) {
    return !Collections.disjoint(rule.groups(), peer.groups());
  }
}
