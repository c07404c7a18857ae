package io.weft.node.resource.routes;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AdvertiseRequest;
import io.weft.node.api.view.ExportRequest;
import io.weft.node.api.view.RoutesView;
import io.weft.node.config.HostNetwork;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.AllowedAddresses;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.GatewayRole.Advertisement;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.routes.RouteCommands;
import io.weft.overlay.registry.routes.RouteRules;
import io.weft.overlay.registry.state.RegistryCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Serves advertised subnets and exported blocks. A change returns the network's routes. */
public final class RouteResource {
  private static final Set<Integer> RESERVED_TABLES = Set.of(253, 254, 255, 7940, 7941, 7942, 7943);

  private final CoreClient calls;
  private final Gateways gateways;

  public RouteResource(CoreClient calls) {
    this.calls = calls;
    gateways = new Gateways(calls);
  }

  @Route(
      value = "GET /v1/routes",
      summary = "List routes",
      description =
          "The subnets that live hosts advertise, and the blocks that they export. Eventually consistent.")
  public RoutesView listRoutes() {
    return new RoutesView(calls.endpoints(RouteViews::of));
  }

  @Route(
      value = "POST /v1/routes",
      summary = "Advertise subnets",
      description =
          "Routes the network's endpoints to these subnets through this host. Repeat it to change the options.")
  public RoutesView advertiseRoutes(AdvertiseRequest request) {
    Network network = calls.network(request.network());
    List<IpPrefix> subnets = parse(request.subnets());
    int metric = Objects.requireNonNullElse(request.metric(), DeclaredRoute.DEFAULT_METRIC);
    List<Network> networks = calls.registry(RegistryView::networks);
    for (IpPrefix subnet : subnets) {
      Optional<String> defect = RouteRules.defect(network, subnet, metric, networks);
      if (defect.isPresent()) {
        throw invalid(defect.get());
      }
    }
    boolean masquerade = Objects.requireNonNullElse(request.masquerade(), true);
    for (DeclaredRoute old : declared(network, subnets)) {
      submit(
          new RouteCommands.PutRoute(
              new DeclaredRoute(old.network(), old.subnet(), old.host(), metric, masquerade)));
    }
    long now = System.currentTimeMillis();
    List<IpPrefix> working = HostNetwork.workingRoutes();
    return change(
        network,
        role -> {
          List<Advertisement> routes = new ArrayList<>(without(role, subnets));
          for (IpPrefix subnet : subnets) {
            long since = find(role, subnet).map(Advertisement::sinceMillis).orElse(now);
            routes.add(new Advertisement(subnet, metric, masquerade, since, false));
          }
          return role.withRoutes(routes).reaching(working);
        });
  }

  @Route(
      value = "DELETE /v1/routes/{network}",
      summary = "Withdraw subnets",
      description = "Stops advertising them from this host.")
  public RoutesView withdrawRoutes(
      @Param(name = "network", description = "The network name.") String name,
      @Param(name = "subnets", description = "CIDRs, separated by commas.") String listed) {
    Network network = calls.network(name);
    List<IpPrefix> subnets = parse(List.of(listed.split(",", -1)));
    GatewayRole current = role(network);
    for (IpPrefix subnet : subnets) {
      if (find(current, subnet).isEmpty()) {
        throw notHere("advertise %s into network %s".formatted(subnet, name));
      }
    }
    declared(network, subnets).forEach(route -> submit(new RouteCommands.RemoveRoute(route.id())));
    return change(network, role -> role.withRoutes(without(role, subnets)));
  }

  @Route(
      value = "POST /v1/exports",
      summary = "Export address blocks",
      description =
          "Keeps this host's blocks in a kernel routing table, and admits routed traffic to the network.")
  public RoutesView exportBlocks(ExportRequest request) {
    if (request.table() < 1 || RESERVED_TABLES.contains(request.table())) {
      throw invalid(
          "the table must be a positive number other than the kernel's 253 to 255 and Weft's 7940 to 7943");
    }
    return change(calls.network(request.network()), role -> role.exportingTo(request.table()));
  }

  @Route(
      value = "DELETE /v1/exports/{network}",
      summary = "Stop exporting address blocks",
      description = "Removes this host's blocks from the table.")
  public RoutesView unexportBlocks(
      @Param(name = "network", description = "The network name.") String name) {
    Network network = calls.network(name);
    if (role(network).exportTable() == 0) {
      throw notHere("export network " + name);
    }
    return change(network, role -> role.exportingTo(0));
  }

  private RoutesView change(Network network, UnaryOperator<GatewayRole> change) {
    gateways.change(network, change);
    return new RoutesView(
        listRoutes().routes().stream()
            .filter(route -> route.network().equals(network.name()))
            .toList());
  }

  private GatewayRole role(Network network) {
    return gateways.of(network).map(EndpointRecord::gateway).orElse(GatewayRole.UNUSED);
  }

  private static Optional<Advertisement> find(GatewayRole role, IpPrefix subnet) {
    return role.routes().stream().filter(route -> route.subnet().equals(subnet)).findFirst();
  }

  private static List<Advertisement> without(GatewayRole role, List<IpPrefix> subnets) {
    return role.routes().stream().filter(route -> !subnets.contains(route.subnet())).toList();
  }

  private static List<IpPrefix> parse(List<String> texts) {
    if (texts.isEmpty() || texts.size() > GatewayRole.MAX_ROUTES) {
      throw invalid("give 1 to " + GatewayRole.MAX_ROUTES + " subnets");
    }
    try {
      return AllowedAddresses.parse(texts);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "subnet: " + e.getMessage(), e);
    }
  }

  /**
   * The routes that a manifest declared, which must change in the registry or would be restored.
   */
  private List<DeclaredRoute> declared(Network network, List<IpPrefix> subnets) {
    return calls.endpoints(EndpointQueries::ownDeclaredRoutes).stream()
        .filter(route -> route.network().equals(network.name()) && subnets.contains(route.subnet()))
        .toList();
  }

  private void submit(RegistryCommand command) {
    var _ = calls.<CommandResult.Answer>await(reply -> new HostInput.Submit(command, reply));
  }

  private static ApiException notHere(String what) {
    return new ApiException(
        ErrorKind.NOT_FOUND_OR_FALSE,
        "this host does not " + what + "; run this on a host that 'weft route ls' names");
  }

  private static ApiException invalid(String message) {
    return new ApiException(ErrorKind.USAGE, message);
  }
}
