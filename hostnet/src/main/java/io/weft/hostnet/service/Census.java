package io.weft.hostnet.service;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What conntrack shows of the connections that have a limit, as keys of {@link Places#holders}.
 *
 * @param open the connections that are established or in their handshake
 */
record Census(Set<SetElement> open, Map<Places, Set<SetElement>> established) {
  static final int TCP_ESTABLISHED = 3;
  private static final Conntrack.Filter TRANSLATED =
      new Conntrack.Filter(
          PortRange.Protocol.TCP.number(), 0, ConntrackEntry.DNAT, ConntrackEntry.DNAT);

  private record Route(int vni, int zone, Frontend frontend, Places places) {
    /** The host's own connections, and all on a network with a gateway, are in zone 0. */
    boolean carries(ConntrackEntry entry) {
      IpPort called = entry.destination();
      return (entry.zone() == 0 || entry.zone() == zone)
          && (called.equals(frontend.address())
              || ((entry.mark() & KernelIds.CONNMARK_PUBLISHED) != 0
                  && frontend.published().stream()
                      .anyMatch(
                          p -> p.port() == called.port() && p.covers(IpAddress.of(called.ip())))));
    }
  }

  /** A local endpoint's address. */
  record Client(int vni, InetAddress ip) {}

  /**
   * Scans conntrack in the background. It deletes the connections of {@code departed} clients,
   * which no packet would ever close.
   */
  static CompletableFuture<Census> take(
      Conntrack conntrack,
      List<ServiceNetwork> networks,
      Map<Integer, Integer> zones,
      Set<Client> departed) {
    Map<IpPort, List<Route>> routes = new HashMap<>();
    for (ServiceNetwork network : networks) {
      int zone = zones.getOrDefault(network.vni(), 0);
      for (Frontend frontend : network.frontends()) {
        for (IpPort backend : frontend.limit().backends().keySet()) {
          routes
              .computeIfAbsent(backend, _ -> new ArrayList<>())
              .add(new Route(network.vni(), zone, frontend, Places.of(frontend, backend)));
        }
      }
    }
    Census census = new Census(new HashSet<>(), new LinkedHashMap<>());
    return conntrack
        .purge(
            TRANSLATED,
            entry -> {
              for (Route route : routes.getOrDefault(entry.translatedDestination(), List.of())) {
                if (entry.tcpState() <= TCP_ESTABLISHED && route.carries(entry)) {
                  if (departed.contains(new Client(route.vni(), entry.source().ip()))) {
                    return true;
                  }
                  census.add(route.places(), entry);
                }
              }
              return false;
            })
        .thenApply(_ -> census);
  }

  private void add(Places places, ConntrackEntry entry) {
    SetElement element = SetElement.of(places.holders().name(), entry.id());
    open.add(element);
    if (entry.tcpState() == TCP_ESTABLISHED) {
      established.computeIfAbsent(places, _ -> new LinkedHashSet<>()).add(element);
    }
  }

  Set<SetElement> establishedIn(Places places) {
    return established.getOrDefault(places, Set.of());
  }
}
