package io.weft.node.resource.routes;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.RouteView;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Approval;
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
        String state,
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
          state,
          metric,
          masquerade,
          table);
    }
  }

  private record Offer(Gateway by, GatewayRole.Advertisement route, boolean pending) {}

  private RouteViews() {}

  static List<RouteView> of(EndpointQueries core) {
    List<RouteView> views = new ArrayList<>();
    List<Offer> offers = new ArrayList<>();
    for (Gateway gateway : gateways(core)) {
      GatewayRole role = gateway.role();
      List<Approval> pending = core.pendingApprovals(gateway.host());
      for (GatewayRole.Advertisement route : role.routes()) {
        offers.add(
            new Offer(
                gateway,
                route,
                pending.contains(new Approval.Route(gateway.network().name(), route.subnet()))));
      }
      if (role.defaultRoute() || role.docker()) {
        gateway
            .ips()
            .forEach(ip ->
                views.add(
                    gateway.view(
                        IpPrefix.around(IpAddress.of(ip), 0),
                        "default",
                        "active",
                        null,
                        true,
                        null)));
      }
      if (role.exportTable() != 0) {
        core.registry()
            .leasesOf(gateway.network().id(), gateway.host())
            .forEach(lease ->
                views.add(
                    gateway.view(
                        lease.block(), "exported", "active", null, false, role.exportTable())));
      }
    }
    offers.sort(Comparator.comparing(Offer::route, GatewayRole.Advertisement.BEST_FIRST));
    Set<String> served = new HashSet<>();
    for (Offer offer : offers) {
      GatewayRole.Advertisement route = offer.route();
      String state =
          offer.pending()
              ? "pending"
              : served.add(offer.by().network().id() + " " + route.subnet()) ? "active" : "standby";
      views.add(
          offer
              .by()
              .view(route.subnet(), "advertised", state, route.metric(), route.masquerade(), null));
    }
    views.sort(Comparator.comparing(RouteView::network).thenComparing(RouteView::subnet));
    return views;
  }

  private static List<Gateway> gateways(EndpointQueries core) {
    List<Gateway> gateways = new ArrayList<>();
    core.liveEndpoints()
        .forEach((host, records) -> {
          for (EndpointRecord record : records) {
            // The claimed role also has the pending routes.
            GatewayRole role =
                core.claimedEndpoints(host).getOrDefault(record.id(), record).gateway();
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
