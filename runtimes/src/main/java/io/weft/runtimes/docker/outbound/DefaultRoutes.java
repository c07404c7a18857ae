package io.weft.runtimes.docker.outbound;

import com.fasterxml.jackson.databind.JsonNode;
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
import io.weft.runtimes.docker.firewall.RuleCache;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.RouteTables;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides how a container leaves its network. If Join names Weft's gateway, the container has one
 * interface. Otherwise Docker adds a second one on {@code docker_gwbridge}, where it lists the
 * container's ports and the host's rules for Docker apply. Thread-safe.
 */
public final class DefaultRoutes implements AutoCloseable {
  static final String BINDINGS = "/Options/com.docker.network.portmap";

  /** The time to wait for the gateway. Docker gives up on a call after 30 s. */
  private static final long GATEWAY_SECONDS = 20;

  /** How long after a Join the rules are kept up to date, even if no container is left. */
  private static final long WARM_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ControlPlane control;
  private final GatewayBridge bridge;
  private final RuleCache rules;

  /** The containers that did not get what their network promises. */
  private final Map<Owner, Problem> fallbacks = new ConcurrentHashMap<>();

  private volatile List<Problem> found = List.of();
  private volatile long joinedNanos = System.nanoTime() - WARM_NANOS;

  /** The callback asks for a {@link #reconcile} pass. */
  public DefaultRoutes(ControlPlane control, GatewayBridge bridge, Runnable changed) {
    rules = new RuleCache(changed);
    this.control = control;
    this.bridge = bridge;
  }

  /**
   * Whether a new endpoint's container must not see its address on {@code docker_gwbridge}. That
   * includes one to which {@code auto} promises a single address, in case it cannot use the
   * gateway.
   */
  public boolean hidesUplink(String networkId, JsonNode request) {
    return network(networkId)
        .filter(network -> network.kind() == NetworkKind.OVERLAY)
        .map(
            network ->
                switch (network.dockerInterfaces()) {
                  case HIDDEN -> true;
                  case AUTO -> request.at(BINDINGS).isEmpty();
                  case ONE, TWO -> false;
                })
        .orElse(false);
  }

  /**
   * Prepares a Join, and returns the next hops of the container's default routes, if any.
   *
   * @param outranked another driver's network that must not get the default route
   * @param prefersGateway whether a {@code hidden} network must treat it as {@code auto} does
   */
  public List<IpAddress> join(
      Owner owner, JsonNode request, Optional<String> outranked, boolean prefersGateway) {
    Network network = find(owner).flatMap(e -> network(e.record().networkId())).orElse(null);
    if (network == null || network.kind() != NetworkKind.OVERLAY) {
      return List.of();
    }
    DockerInterfaces mode = network.dockerInterfaces();
    boolean publishes = !request.at(BINDINGS).isEmpty();
    if (mode == DockerInterfaces.ONE || (mode != DockerInterfaces.TWO && !publishes)) {
      joinedNanos = System.nanoTime();
      FirewallGuard guard =
          new FirewallGuard(
              rules.current(),
              network,
              network.subnet6() != null && routesIpv6(request),
              bridge.nat());
      if (mode != DockerInterfaces.HIDDEN
          || outranked.isPresent()
          || prefersGateway
          || guard.needsGateway()) {
        try {
          check(network);
          Problem objection = guard.objection(publishes).orElse(null);
          if (objection != null) {
            throw refused(objection.message() + "; " + objection.remedy());
          }
          return route(owner, network, routesIpv6(request));
        } catch (ApiException e) {
          if (mode == DockerInterfaces.ONE) {
            throw e;
          }
          if (mode == DockerInterfaces.AUTO) { // for 'hidden', reconcile reports the bypassed rule
            fallbacks.put(owner, secondInterface(network, e));
          }
        }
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

  private static Problem secondInterface(Network network, ApiException cause) {
    return Problem.warn(
        "docker-two-interfaces",
        "containers on '%s' got a second interface, on docker_gwbridge: %s"
            .formatted(network.name(), cause.line()),
        "remove the cause and restart them, or run 'weft network update %s --docker-interfaces hidden'"
            .formatted(network.name()));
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
        control.step(
            reply ->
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
                .anyMatch(port -> port.path("HostIP").asText("").contains(":")));
  }

  static List<IpAddress> nextHops(LocalEndpoint gateway, LocalEndpoint client) {
    boolean ipv6 = client.record().ips().size() > 1 && !client.options().ipv4Only();
    return gateway.record().ips().stream()
        .map(IpAddress::of)
        .filter(ip -> ipv6 || !ip.isIpv6())
        .toList();
  }

  /** Runs one pass, on the controller's thread. */
  public void reconcile() {
    bridge.reconcile();
    fallbacks
        .keySet()
        .removeIf(
            owner ->
                find(owner)
                    .flatMap(e -> network(e.record().networkId()))
                    .filter(
                        n ->
                            n.dockerInterfaces() == DockerInterfaces.AUTO
                                || n.dockerInterfaces() == DockerInterfaces.ONE)
                    .isEmpty());
    found = inspectRules();
  }

  /** What the host's rules mean for the running containers; one problem of each kind. */
  private List<Problem> inspectRules() {
    if (System.nanoTime() - joinedNanos < WARM_NANOS) {
      var _ = rules.latest();
    }
    Map<String, Problem> problems = new LinkedHashMap<>();
    Consumer<Problem> add = problem -> problems.putIfAbsent(problem.code(), problem);
    Map<String, List<LocalEndpoint>> byNetwork =
        control.ownedBy(Owner.Kind.DOCKER).stream()
            .collect(
                Collectors.groupingBy(
                    e -> e.record().networkId(), TreeMap::new, Collectors.toList()));
    byNetwork.forEach(
        (id, endpoints) -> {
          Network network = network(id).filter(n -> n.kind() == NetworkKind.OVERLAY).orElse(null);
          boolean hidden = network != null && network.dockerInterfaces() == DockerInterfaces.HIDDEN;
          List<LocalEndpoint> routed =
              endpoints.stream().filter(LocalEndpoint::usesDockerGateway).toList();
          boolean onBridge =
              endpoints.stream()
                  .anyMatch(
                      e ->
                          (hidden || e.options().hidesUplink())
                              && !e.usesDockerGateway()
                              && !e.netns().isEmpty());
          if (network == null || (!hidden && !onBridge && routed.isEmpty())) {
            return;
          }
          boolean ipv6 =
              bridge.outbound().ipv6() || routed.stream().anyMatch(e -> !e.options().ipv4Only());
          FirewallGuard guard = new FirewallGuard(rules.latest(), network, ipv6, bridge.nat());
          if (!routed.isEmpty()) {
            guard.bypassedOnGateway().ifPresent(add);
            guard.gatewayKept().filter(_ -> hidden).ifPresent(add);
          }
          if (onBridge) {
            guard.bypassedOnBridge().ifPresent(add);
          }
          guard.unreadable().ifPresent(add);
        });
    return List.copyOf(problems.values());
  }

  public void problems(Consumer<Problem> report) {
    fallbacks.values().stream().min(Comparator.comparing(Problem::message)).ifPresent(report);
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
