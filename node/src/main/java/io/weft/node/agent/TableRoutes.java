package io.weft.node.agent;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.http.Router;
import io.weft.node.resource.endpoints.EndpointResource;
import io.weft.node.resource.members.MemberResource;
import io.weft.node.resource.networks.NetworkResource;
import io.weft.node.resource.status.StatusResource;
import io.weft.node.resource.tunnels.TunnelResource;
import io.weft.node.table.HostNames;
import io.weft.node.table.Listings;
import io.weft.node.table.StatusTable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** Renders the most common listings in the agent, whose JVM is already warm. */
final class TableRoutes {
  private TableRoutes() {}

  static void addTo(Router router, AgentApi api) {
    var status = api.resource(StatusResource.class);
    var networks = api.resource(NetworkResource.class);
    var members = api.resource(MemberResource.class);
    var tunnels = api.resource(TunnelResource.class);
    var endpoints = api.resource(EndpointResource.class);
    Supplier<HostNames> names = () -> new HostNames(members.listMembers().members());
    add(
        router,
        "status",
        () -> StatusTable.of(status.getStatus(), networks.listNetworks(true).networks()));
    add(router, "members", () -> Listings.members(members.listMembers()));
    add(router, "tunnels", () -> Listings.tunnels(tunnels.listTunnels(), names.get()::of));
    add(
        router,
        "endpoints",
        () -> Listings.endpoints(current(endpoints.listEndpoints()), names.get()::of));
  }

  /**
   * Returns the endpoints, or throws if the list is stale. That needs a warning on standard error,
   * which only the full command prints.
   */
  private static List<EndpointView> current(EndpointsView view) {
    if (view.stale()) {
      throw new ApiException(ErrorKind.REFUSED, "no contact with a registry quorum");
    }
    return view.endpoints();
  }

  private static void add(Router router, String name, Supplier<String> table) {
    router.addRaw(Listings.PATH + name, _ -> table.get().getBytes(StandardCharsets.UTF_8));
  }
}
