package io.weft.hostnet.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells the host from the clients that arrive with its address.
 *
 * <p>docker-proxy and masquerading <em>hide</em> a client behind the address by which the host
 * reaches a container, so a rule that admits the host would admit everyone. The inet table
 * therefore checks those clients first, by the published port that they called and by their own
 * address.
 */
final class HostRules {
  /** The host's addresses, while it has a policy. */
  static final String ADDRESSES = "host-addresses";

  /** The devices of isolated containers whose published ports are not known yet. */
  static final String UNLISTED = "unlisted";

  private static final String CHECKS = "hidden-clients";

  private List<Object> inputs = List.of();
  private List<List<IpBlock>> checks = List.of();

  static SetElement element(String set, InetAddress ip) {
    return SetElement.of(SetNames.family(set, ip instanceof Inet6Address), ip.getAddress());
  }

  static NamedSet addresses(String set, boolean ipv6, Field key) {
    return NamedSet.of(SetNames.family(set, ipv6), key);
  }

  /** Updates the sets, and returns the distinct lists of clients that published ports admit. */
  List<List<IpBlock>> update(DesiredPolicy policy, Kernel host, SidePorts side, Elements elements) {
    List<Object> next =
        policy.networks().stream().allMatch(network -> network.policies().isEmpty())
            ? List.of()
            : List.of(
                host.addresses(),
                side.owners(),
                policy.networks().stream().map(n -> List.of(n.policies(), n.ports())).toList());
    if (next.equals(inputs)) {
      return checks;
    }
    inputs = next;
    List<SetElement> found = new ArrayList<>();
    Map<String, List<IpBlock>> lists = new TreeMap<>();
    if (!next.isEmpty()) {
      host.addresses().forEach(own -> found.add(element(ADDRESSES, own.prefix().address())));
      Map<String, List<DesiredPolicy.Endpoint>> filters = policy.publishedFilters();
      policy.networks().stream()
          .flatMap(network -> network.ports().values().stream())
          .filter(port -> filters.containsKey(DesiredPolicy.containerOf(port)))
          .forEach(port ->
              ofPort(
                  port.port(),
                  filters.getOrDefault(DesiredPolicy.containerOf(port), List.of()),
                  side,
                  lists,
                  found));
    }
    elements.replace("host", found);
    checks = List.copyOf(lists.values());
    return checks;
  }

  private static void ofPort(
      LocalPort port,
      List<DesiredPolicy.Endpoint> filters,
      SidePorts side,
      Map<String, List<IpBlock>> lists,
      List<SetElement> out) {
    if (port.workload().portsUnknown()) {
      Stream.concat(Stream.of(port.deviceName()), side.of(port.endpointId()).stream())
          .forEach(device -> out.add(SetElement.of(UNLISTED, SetElement.device(device))));
    }
    for (PortMapping mapping : port.workload().published()) {
      List<FilterPolicy.Rule> rules =
          DesiredPolicy.rulesFor(
                  filters, new PortRange(mapping.protocol(), mapping.port(), mapping.port()))
              .toList();
      List<IpBlock> clients =
          rules.stream().flatMap(rule -> rule.blocks().stream()).distinct().toList();
      boolean admitsHost =
          clients.stream().anyMatch(IpBlock::admitsHidden)
              || rules.stream().anyMatch(rule -> rule.groups().contains(FilterNetwork.HOST));
      if (admitsHost && !clients.containsAll(IpBlock.ANY)) {
        lists.put(name(clients), clients);
        PortRange called =
            new PortRange(mapping.protocol(), mapping.host().port(), mapping.host().port());
        byte[] bound = mapping.host().boundTo().map(IpAddress::toBytes).orElse(new byte[0]);
        Protocols.FAMILIES.stream()
            .filter(mapping.host()::hasFamily)
            .forEach(ipv6 ->
                out.add(
                    Elements.withPort(
                        ports(clients, ipv6, bound.length > 0).name(), bound, called)));
      }
    }
  }

  private static String name(List<IpBlock> clients) {
    return "clients-" + SetNames.digest(clients.toString());
  }

  /** The published ports that admit these clients, among those on one address or on all. */
  private static NamedSet ports(List<IpBlock> clients, boolean ipv6, boolean bound) {
    return bound
        ? NamedSet.of(
            SetNames.family(name(clients) + "-bound", ipv6),
            Field.originalDestination(ipv6),
            Field.PROTOCOL,
            Field.ORIGINAL_DESTINATION_PORT)
        : NamedSet.of(
            SetNames.family(name(clients), ipv6), Field.PROTOCOL, Field.ORIGINAL_DESTINATION_PORT);
  }

  /**
   * Checks docker-proxy's clients in an input chain, and masqueraded ones in a late postrouting
   * chain.
   */
  static void checkClients(Ruleset rules, Layout layout, String input, String postrouting) {
    rules.rule(input).inByName("lo\0").accept();
    rules.rule(input).jump(CHECKS);
    for (boolean ipv6 : Protocols.FAMILIES) {
      Supplier<RuleWriter> masqueraded =
          () ->
              rules
                  .rule(postrouting)
                  .afterDnat()
                  .family(ipv6)
                  .in(addresses(ADDRESSES, ipv6, Field.source(ipv6)))
                  .notIn(addresses(ADDRESSES, ipv6, Field.originalSource(ipv6)));
      masqueraded.get().outByName(DeviceNames.DOCKER_BRIDGE + '\0').jump(CHECKS);
      masqueraded.get().in(NamedSet.of(SidePorts.BRIDGES, Field.OIFNAME)).jump(CHECKS);
    }
    rules.rule(CHECKS).reply().accept();
    for (List<IpBlock> clients : layout.clientChecks()) {
      for (boolean ipv6 : Protocols.FAMILIES) {
        for (boolean bound : List.of(false, true)) {
          rules.rule(CHECKS).family(ipv6).in(ports(clients, ipv6, bound)).jump(name(clients));
        }
      }
      for (IpBlock block : clients) {
        boolean ipv6 = block.cidr().isIpv6();
        rules
            .rule(name(clients))
            .family(ipv6)
            .within(Field.originalSource(ipv6), block.cidr(), block.except())
            .accept();
      }
      rules.rule(name(clients)).drop();
    }
  }

  /** Adds the rules that lead the host's connections, or those to it, to a chain of ports. */
  static void allow(Ruleset rules, String chain, AllowRules side, String ports) {
    PolicyDirection direction = side.direction();
    RouterRules.withOwnAddress(rules, chain, direction, side.subnets())
        .forEach(rule -> rule.get().jump(ports));
    for (boolean ipv6 : Protocols.FAMILIES) {
      Supplier<RuleWriter> own =
          () -> rules.rule(chain).family(ipv6).in(addresses(ADDRESSES, ipv6, side.peer(ipv6)));
      if (direction == PolicyDirection.EGRESS) {
        own.get().jump(ports);
      } else { // in the network itself, a gateway's address also stands for masqueraded clients
        RouterRules.withRouter(own.get(), direction).jump(ports);
        own.get().in(SideRules.ports(direction)).jump(ports);
      }
    }
    if (direction == PolicyDirection.INGRESS) {
      rules
          .rule(chain)
          .has(Field.MARK, KernelIds.MARK_FROM_HOST, KernelIds.MARK_FROM_HOST)
          .jump(ports);
    }
  }
}
