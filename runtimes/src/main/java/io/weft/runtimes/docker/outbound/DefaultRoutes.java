package io.weft.runtimes.docker.outbound;

import io.weft.hostnet.gateway.HostAccess;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.netlink.NetlinkException;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.EndpointIds;
import io.weft.node.control.Gateways;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.RouteTables;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Decides how a container leaves its network. If Join names Weft's gateway, the default route leads
 * there. Otherwise Docker attaches it to {@code docker_gwbridge}, where the router stands in for
 * it. Thread-safe.
 */
public final class DefaultRoutes implements AutoCloseable {
  static final String BINDINGS = "/Options/com.docker.network.portmap";

  /** The time to wait for the gateway. Docker gives up on a call after 30 s. */
  private static final long GATEWAY_SECONDS = 20;

  private final ControlPlane control;
  private final GatewayBridge bridge;
  private final OperatorRules rules = new OperatorRules();

  private volatile List<Problem> found = List.of();

  public DefaultRoutes(ControlPlane control, GatewayBridge bridge) {
    this.control = control;
    this.bridge = bridge;
  }

  /**
   * Prepares a Join, and returns the next hops of the container's default routes, if any.
   *
   * @param outranked another driver's network that must not get the default route
   * @param prefersGateway whether it should avoid the router, unless it publishes ports
   * @param needsGateway whether the router cannot serve it at all
   */
  public List<IpAddress> join(
      Owner owner,
      JsonNode request,
      Optional<String> outranked,
      boolean prefersGateway,
      boolean needsGateway) {
    Network network = find(owner).flatMap(e -> network(e.record().networkId())).orElse(null);
    if (network == null || network.kind() != NetworkKind.OVERLAY) {
      return List.of();
    }
    if (network.dockerInterfaces() == DockerInterfaces.ONE) {
      check(network);
      return route(owner, network, routesIpv6(request));
    }
    // Only Docker can list a container's published ports, so such a container stays with it.
    if (needsGateway
        || (request.at(BINDINGS).isEmpty()
            && (outranked.isPresent() || prefersGateway || naming(network).weft().isPresent()))) {
      try {
        naming(network)
            .docker()
            .ifPresent(rule -> {
              throw refused(
                  "Weft's gateway would bypass the rule '%s'; add the same rule for wfb+"
                      .formatted(rule));
            });
        check(network);
        return route(owner, network, routesIpv6(request));
      } catch (ApiException e) {
        if (needsGateway) {
          throw e;
        } // otherwise reconcile reports the bypassed rule
      }
    }
    if (outranked.isPresent()) {
      throw refused(
          "despite gw_priority, '%s' would get the default route; run 'weft network update %s --docker-interfaces one'"
              .formatted(outranked.get(), network.name()));
    }
    bridge.admit(request);
    return List.of();
  }

  /** Throws if Weft's gateway would not do what {@code docker_gwbridge} does on this host. */
  private void check(Network network) {
    OutboundSettings settings = bridge.outbound();
    if (!settings.unsupported().isEmpty()) {
      throw refused(
          "Weft's gateway cannot apply %s of docker_gwbridge; remove that setting"
              .formatted(String.join(", ", settings.unsupported())));
    }
    if (settings.ipv6()
        && network.dockerInterfaces() != DockerInterfaces.ONE
        && (network.subnet6() == null || !HostAccess.canRouteIpv6())) {
      throw refused(
          "the engine gives containers outbound IPv6, which needs a dual-stack network; to do without, use --docker-interfaces one");
    }
    boolean first = gatewayOf(network.id()).isEmpty();
    if (first) {
      Gateways.checkOverlap(network);
      if (network.dockerInterfaces() != DockerInterfaces.ONE) {
        checkRoutes(network);
      }
      if (control.hostAddresses().stream().anyMatch(network.subnet()::contains)) {
        throw refused("the network contains a host's address; use another subnet");
      }
    }
  }

  /**
   * Refuses a network that overlaps a route of the host. A gateway would cut the host off from a
   * range that it reaches through a VPN or a router.
   */
  private static void checkRoutes(Network network) {
    try (Kernel kernel = LinuxKernel.open()) {
      List<Integer> own =
          kernel.links().stream()
              .filter(link -> link.name().startsWith("wf"))
              .map(LinkState::index)
              .toList();
      for (RouteTables.Entry route : RouteTables.read()) {
        // VPNs replace the default route with a few very short prefixes.
        if (route.destination().length() >= Byte.SIZE
            && !own.contains(route.device())
            && network.overlaps(route.destination())) {
          throw refused(
              "the network overlaps this host's route to %s; if the host needs none of the network's addresses there, use --docker-interfaces one"
                  .formatted(route.destination()));
        }
      }
    } catch (NetlinkException e) {
      throw refused("cannot read this host's routes: " + e.getMessage());
    }
  }

  private List<IpAddress> route(Owner owner, Network network, boolean ipv6) {
    CompletableFuture<LocalEndpoint> pending =
        control.step(reply ->
            new EndpointRequest.SetGateway(
                EndpointIds.next(), network, role -> role.withDocker(true), reply));
    LocalEndpoint gateway =
        ControlPlane.await(
                pending
                    .thenApply(Optional::of)
                    .completeOnTimeout(Optional.empty(), GATEWAY_SECONDS, TimeUnit.SECONDS))
            .orElseThrow(
                () -> refused("this host got no gateway address in time; check 'weft status'"));
    var nat = bridge.nat();
    LocalEndpoint client =
        ControlPlane.await(
            control.<LocalEndpoint>step(
                reply -> new EndpointRequest.UseGateway(owner, !ipv6, nat, List.of(), reply)));
    // The gateway may have moved meanwhile. From now on it waits for this container.
    return nextHops(gatewayOf(network.id()).orElse(gateway), client);
  }

  /**
   * Whether the container gets an IPv6 default route. As on {@code docker_gwbridge}, the engine
   * decides, unless a port is published for IPv6.
   */
  private boolean routesIpv6(JsonNode join) {
    return HostAccess.canRouteIpv6()
        && (bridge.outbound().ipv6()
            || join.at(BINDINGS)
                .valueStream()
                .anyMatch(port -> port.path("HostIP").asString("").contains(":")));
  }

  static List<IpAddress> nextHops(LocalEndpoint gateway, LocalEndpoint client) {
    boolean ipv6 = client.record().ips().size() > 1 && !client.options().ipv4Only();
    return gateway.record().ips().stream()
        .map(IpAddress::of)
        .filter(ip -> ipv6 || !ip.isIpv6())
        .toList();
  }

  /**
   * Finds out what the host's rules mean for the running containers. It may run firewall programs.
   */
  public void reconcile() {
    Map<String, Problem> problems = new LinkedHashMap<>();
    for (LocalEndpoint endpoint :
        control.ownedBy(Owner.Kind.DOCKER).stream()
            .filter(e -> !e.netns().isEmpty())
            .collect(
                Collectors.toMap(
                    e -> e.record().networkId() + e.usesDockerGateway(),
                    e -> e,
                    (first, _) -> first,
                    TreeMap::new))
            .values()) {
      network(endpoint.record().networkId())
          .filter(
              n -> n.kind() == NetworkKind.OVERLAY && n.dockerInterfaces() != DockerInterfaces.ONE)
          .stream()
          .flatMap(network ->
              Stream.concat(
                  missed(network, endpoint.usesDockerGateway()),
                  rules.unreadable().map(DefaultRoutes::unreadable).stream()))
          .forEach(problem -> problems.putIfAbsent(problem.code(), problem));
    }
    found = List.copyOf(problems.values());
  }

  private OperatorRules.Match naming(Network network) {
    return rules.naming(network, bridge.nat().ipv4());
  }

  private Stream<Problem> missed(Network network, boolean onGateway) {
    OperatorRules.Match match = naming(network);
    return Stream.concat(
        match.weft().stream().map(rule -> missedByRouter(network, rule, onGateway)),
        match.docker().stream()
            .filter(_ -> onGateway)
            .map(rule ->
                Problem.warn(
                    "docker-firewall-bypassed",
                    "the rule '%s' does not cover the containers on '%s' that use Weft's gateway"
                        .formatted(rule, network.name()),
                    "add the same rule for wfb+, or restart the containers")));
  }

  private static Problem missedByRouter(Network network, String rule, boolean onGateway) {
    String remedy =
        "add the same rule for docker_gwbridge (to filter forwarding, in DOCKER-USER; in firewalld, for the zone 'docker'), or run 'weft network update %s --docker-interfaces one'; then restart the containers"
            .formatted(network.name());
    return onGateway
        ? Problem.warn(
            "docker-gateway-kept",
            "containers on '%s' use Weft's gateway, where no rule for docker_gwbridge applies, because that bridge would bypass the rule '%s'"
                .formatted(network.name(), rule),
            remedy)
        : Problem.warn(
            "docker-firewall-bypassed",
            "the rule '%s' covers '%s', but not its containers that leave through docker_gwbridge"
                .formatted(rule, network.name()),
            remedy);
  }

  private static Problem unreadable(String cause) {
    return Problem.warn(
        "docker-firewall-unreadable",
        "containers may bypass this host's firewall: cannot read " + cause,
        "install or repair nftables and iptables");
  }

  public void problems(Consumer<Problem> report) {
    found.forEach(report);
  }

  private Optional<LocalEndpoint> find(Owner owner) {
    return control.endpoints(local -> local.of(owner));
  }

  private Optional<LocalEndpoint> gatewayOf(String networkId) {
    return find(Owner.gateway(networkId));
  }

  private Optional<Network> network(String id) {
    return control.registry(view -> view.networkById(id));
  }

  private static ApiException refused(String message) {
    return new ApiException(ErrorKind.REFUSED, message);
  }

  @Override
  public void close() {
    rules.close();
  }
}
