package io.weft.hostnet.service;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.TableCounters;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.desired.ServiceTraffic;
import io.weft.vxlan.kernel.Kernel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads what the kernel has observed of services' connections. */
public final class TrafficReader {
  private Set<SetElement> observed = Set.of();

  /** The traffic counters that the services need. */
  public record Needs(boolean connections, boolean refusals) {
    public static Needs of(List<ServiceNetwork> networks) {
      return new Needs(
          Connections.frontends(networks)
              .anyMatch(f -> f.algorithm() == Frontend.Algorithm.LEAST_CONNECTIONS),
          Connections.frontends(networks).anyMatch(Frontend::reportRefusals));
    }

    public boolean any() {
      return connections || refusals;
    }
  }

  /** New connections from this host by service; empty if it has no table. */
  public static Map<String, Long> connectionTotals() {
    Map<String, Long> totals = new TreeMap<>();
    TableCounters.read(ServiceRuleset.INET)
        .forEach((name, count) -> totals.put(name.replaceFirst(ServiceRuleset.COUNTER, ""), count));
    return totals;
  }

  /** Reads the traffic. Call it at least twice a second, or refusals are missed. */
  public ServiceTraffic sample(Kernel host, Needs needs) {
    Set<SetElement> before = observed;
    observed =
        needs.refusals()
            ? host.nftables()
                .elements(
                    ServiceRuleset.INET,
                    set ->
                        set.startsWith(ServiceRuleset.REFUSED)
                            || set.startsWith(ServiceRuleset.ACCEPTED))
            : Set.of();
    Map<IpPort, Integer> refused = new HashMap<>();
    Set<IpPort> accepting = new HashSet<>();
    for (SetElement element : observed) {
      if (element.set().startsWith(ServiceRuleset.ACCEPTED)) {
        accepting.add(ServiceRuleset.backendOf(element));
      } else if (!before.contains(element)) {
        refused.merge(ServiceRuleset.backendOf(element), 1, Integer::sum);
      }
    }
    return new ServiceTraffic(needs.connections() ? countOpen(host) : Map.of(), refused, accepting);
  }

  /** A connection keeps its mark if it closes after the rules that would clear it are gone. */
  private static Map<IpPort, Integer> countOpen(Kernel host) {
    return host.conntrack()
        .dump(new Conntrack.Filter(0, KernelIds.CONNMARK_OPEN, 0, 0))
        .filter(entry -> entry.tcpState() <= Census.TCP_ESTABLISHED)
        .collect(Collectors.toMap(ConntrackEntry::translatedDestination, _ -> 1, Integer::sum));
  }
}
