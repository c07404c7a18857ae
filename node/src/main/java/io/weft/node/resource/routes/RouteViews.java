package io.weft.node.resource.routes;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the routes of the live hosts' gateways. */
final class RouteViews {
  private record Gateway(Network network, NodeId host, List<InetAddress> ips, GatewayRole role) {
    RouteView view(
        IpPrefix subnet,
        String type,
        boolean active,
        @Nullable Integer metric,
        boolean masquerade,
        @Nullable Integer table) {
      String via =
          ips.stream()
              .map(IpAddress::of)
              .filter(ip -> ip.isIpv6() == subnet.isIpv6())
              .map(IpAddress::toString)
              .findFirst()
              .orElse("");
      return new RouteView(
          network.name(),
          subnet.toString(),
          type,
          host.hex(),
          via,
          active ? "active" : "standby",
          metric,
          masquerade,
          table);
    }
  }

  private record Offer(Gateway by, GatewayRole.Advertisement route) {}

  private RouteViews() {}

  static List<RouteView> of(HostCore core) {
    List<RouteView> views = new ArrayList<>();
    List<Offer> offers = new ArrayList<>();
    for (Gateway gateway : gateways(core)) {
      GatewayRole role = gateway.role();
      role.routes().forEach(route -> offers.add(new Offer(gateway, route)));
      if (role.defaultRoute()) {
        gateway
            .ips()
            .forEach(
                ip ->
                    views.add(
                        gateway.view(
                            IpPrefix.around(IpAddress.of(ip), 0),
                            "default",
                            true,
                            null,
                            true,
                            null)));
      }
      if (role.exportTable() != 0) {
        core.registry()
            .leasesOf(gateway.network().id(), gateway.host())
            .forEach(
                lease ->
                    views.add(
                        gateway.view(
                            lease.block(), "exported", true, null, false, role.exportTable())));
      }
    }
    offers.sort(Comparator.comparing(Offer::route, GatewayRole.Advertisement.BEST_FIRST));
    Set<String> served = new HashSet<>();
    for (Offer offer : offers) {
      GatewayRole.Advertisement route = offer.route();
      boolean first = served.add(offer.by().network().id() + " " + route.subnet());
      views.add(
          offer
              .by()
              .view(route.subnet(), "advertised", first, route.metric(), route.masquerade(), null));
    }
    views.sort(Comparator.comparing(RouteView::network).thenComparing(RouteView::subnet));
    return views;
  }

  private static List<Gateway> gateways(HostCore core) {
    List<Gateway> gateways = new ArrayList<>();
    core.endpoints()
        .forEach(
            (host, records) -> {
              for (EndpointRecord record : records) {
                GatewayRole role = record.gateway();
                if (role != null) {
                  core.registry()
                      .networkById(record.networkId())
                      .ifPresent(
                          network -> gateways.add(new Gateway(network, host, record.ips(), role)));
                }
              }
            });
    return gateways;
  }
}
