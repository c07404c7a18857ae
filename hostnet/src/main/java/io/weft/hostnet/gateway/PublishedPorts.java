package io.weft.hostnet.gateway;

import io.weft.collect.PersistentMap;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RoutedEndpoint;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards ports of the host to endpoints. Each has its own table, which the plugin can delete
 * while the agent is down. A table that no plan names stays until its endpoint is detached.
 */
public final class PublishedPorts implements Manager {

  private static final String PORTS = "ports";
  private static final String FORWARDED = "forwarded";

  private final Kernel host;
  private final Map<String, TableReconciler> tables = new TreeMap<>();
  private PersistentMap<String, RoutedEndpoint> planned = PersistentMap.empty();
  private Map<Integer, List<IpPrefix>> subnets = Map.of();

  public PublishedPorts(Kernel host) {
    this.host = host;
  }

  @Override
  public String name() {
    return "published-ports";
  }

  @Override
  public boolean guardsOthers() {
    return false;
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    Set<String> dirty = new TreeSet<>();
    Set<PortMapping> changed = new HashSet<>();
    desired
        .published()
        .diff(
            planned,
            (id, old, now) -> {
              if (hasPorts(old) || hasPorts(now)) {
                dirty.add(id);
              }
              Stream.of(old, now)
                  .filter(Objects::nonNull)
                  .forEach(e -> changed.addAll(e.mappings()));
            });
    planned = desired.published();
    Map<Integer, List<IpPrefix>> before = subnets;
    subnets = gatewaySubnets(desired);
    if (depth != ReconcileDepth.CHANGES || !subnets.equals(before)) {
      planned.keySet().stream().filter(id -> hasPorts(planned.get(id))).forEach(dirty::add);
      dirty.addAll(tables.keySet());
    }
    ApplyReport report =
        dirty.stream()
            .map(id -> reconcile(id, planned.get(id)))
            .reduce(ApplyReport.UNCHANGED, ApplyReport::and);
    purgeUdp(changed);
    return report;
  }

  private static boolean hasPorts(@Nullable RoutedEndpoint endpoint) {
    return endpoint != null && !endpoint.mappings().isEmpty();
  }

  /**
   * Deletes the stale UDP conntrack entries of the changed ports. A busy UDP flow never expires, so
   * it would stay with the port's previous owner.
   */
  private void purgeUdp(Set<PortMapping> changed) {
    List<HostPort> ports =
        changed.stream()
            .filter(m -> m.protocol() == PortRange.Protocol.UDP)
            .map(PortMapping::host)
            .toList();
    if (ports.isEmpty()) {
      return;
    }
    List<InetAddress> own = host.addresses().stream().map(a -> a.prefix().address()).toList();
    List<InetAddress> current =
        planned.values().stream()
            .filter(PublishedPorts::hasPorts)
            .flatMap(e -> e.addresses().stream())
            .toList();
    var _ =
        host.conntrack()
            .purge(
                new Conntrack.Filter(AccessRules.UDP, 0, 0, 0),
                entry ->
                    own.contains(entry.destination().ip())
                        && !current.contains(entry.translatedDestination().ip())
                        && ports.stream()
                            .anyMatch(
                                new HostPort(
                                        IpAddress.of(entry.destination().ip()),
                                        entry.destination().port())
                                    ::overlaps));
  }

  private static Map<Integer, List<IpPrefix>> gatewaySubnets(DesiredState desired) {
    Map<Integer, List<IpPrefix>> found = new TreeMap<>();
    for (DesiredNetwork network : desired.networks()) {
      DesiredGateway gateway = network.routing().gateway();
      if (gateway != null) {
        found.put(network.vni(), gateway.subnets());
      }
    }
    return found;
  }

  /**
   * Removes an endpoint's table before its address is reused. The next drift check retries a
   * failure.
   */
  public void detach(String endpointId) {
    var _ = reconcile(endpointId, null);
  }

  private ApplyReport reconcile(String id, @Nullable RoutedEndpoint endpoint) {
    String port = DeviceNames.port(id);
    Table table = table(id);
    TableReconciler reconciler =
        tables.computeIfAbsent(id, _ -> new TableReconciler(host.nftables(), table));
    try {
      // A detach can overtake the plan that drops its endpoint.
      if (endpoint == null || !hasPorts(endpoint) || host.link(port).isEmpty()) {
        reconciler.remove();
        tables.remove(id);
        host.nftables().forget(table);
        return ApplyReport.UNCHANGED;
      }
      List<IpPrefix> local = subnets.getOrDefault(endpoint.vni(), List.of());
      return reconciler.apply(List.of(endpoint, local), rules -> fill(rules, endpoint, local))
          ? ApplyReport.repaired(List.of("the table " + table.name() + " was modified or deleted"))
          : ApplyReport.UNCHANGED;
    } catch (LibcException | NetlinkException e) {
      return ApplyReport.UNCHANGED.and(
          List.of(new ApplyFailure(port, "cannot update published ports: " + e.getMessage())));
    }
  }

  private static void fill(Ruleset table, RoutedEndpoint endpoint, List<IpPrefix> subnets) {
    table.counter(FORWARDED);
    table.chain(PORTS);
    table.natChain("prerouting", TableChange.PREROUTING, KernelIds.CHAIN_PORT_DNAT);
    table.natChain("output", TableChange.OUTPUT, KernelIds.CHAIN_PORT_DNAT);
    table.natChain("postrouting", TableChange.POSTROUTING, KernelIds.CHAIN_PORT_SNAT);
    // A neighbour could otherwise reach a port that is published on localhost.
    table.rule("prerouting").to(GatewayRules.LOOPBACK_RANGE).accept();
    for (boolean ipv6 : List.of(false, true)) {
      if (!endpoint.nat().has(ipv6)) { // other hosts' connections go through INPUT to a proxy
        table.rule("prerouting").family(ipv6).accept();
      }
    }
    table.rule("prerouting").toHost().jump(PORTS);
    table.rule("output").toHost().jump(PORTS);
    table.rule(PORTS).to(InetAddress.ofLiteral("::1")).accept(); // cannot be routed
    for (InetAddress address : endpoint.addresses()) {
      IpPrefix own = IpPrefix.host(address);
      endpoint.mappings().forEach(mapping -> forward(table, own, mapping));
      // A reply within the network would bypass the NAT.
      for (IpPrefix subnet : subnets.stream().filter(own::overlaps).toList()) {
        table
            .rule("postrouting")
            .from(subnet)
            .to(own.address())
            .has(Field.MARK, KernelIds.MARK_PUBLISHED, KernelIds.MARK_PUBLISHED)
            .masquerade();
      }
    }
  }

  private static void forward(Ruleset table, IpPrefix own, PortMapping mapping) {
    HostPort outer = mapping.host();
    if (!outer.hasFamily(own.isIpv6())) {
      return;
    }
    RuleWriter rule = table.rule(PORTS);
    outer
        .boundTo()
        .map(ip -> rule.to(ip.toInetAddress()))
        .orElseGet(() -> rule.family(own.isIpv6()))
        .protocol(mapping.protocol().number())
        .toPorts(outer.port(), outer.port())
        .count(FORWARDED)
        .setMark(KernelIds.MARK_PUBLISHED, KernelIds.MARK_PUBLISHED)
        .nat()
        .to(own.address(), mapping.port());
  }

  /**
   * Removes the table of an interface that no stored endpoint owns. Call it before the managers
   * start.
   */
  public static void removeOrphan(String endpointId) {
    LinuxNftables.remove(table(endpointId));
  }

  private static Table table(String endpointId) {
    return Table.inet("weft-ports-" + DeviceNames.port(endpointId));
  }
}
