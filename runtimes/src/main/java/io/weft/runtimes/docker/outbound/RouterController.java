package io.weft.runtimes.docker.outbound;

import io.weft.hostnet.router.DockerRouter;
import io.weft.hostnet.router.Leg;
import io.weft.hostnet.router.Member;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.Container;
import io.weft.runtimes.docker.containers.ContainerTable;
import io.weft.runtimes.docker.engine.SandboxPaths;
import io.weft.vxlan.desired.RouterAddresses;
import io.weft.vxlan.kernel.DefaultRouteWatch;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.RouteTables;
import io.weft.vxlan.manager.ApplyFailure;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the {@link DockerRouter} takes over a container. Docker reports nothing about
 * docker_gwbridge, so this follows the driver's calls and the table of containers. It bypasses the
 * kernel worker, because before Docker 28.1 it races the container's process. Thread-safe.
 */
public final class RouterController implements AutoCloseable {
  private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int WAIT_MILLIS = 200;
  private static final int QUIET_CALLS_PER_AUDIT = 6;

  private final ControlPlane control;
  private final DockerRouter router;
  private final Function<String, List<InetAddress>> reported;
  private final Runnable firewallChanged;
  private @Nullable NetlinkWatch firewall;
  private final NetlinkSubscription links =
      new NetlinkSubscription(Netlink.PROTOCOL_ROUTE, NetlinkWatch.LINKS | NetlinkWatch.ADDRESSES);
  private long quietCalls;

  /** The gateways that Docker reports and that no endpoint has, by network ID. */
  private final Map<String, List<InetAddress>> aliases = new HashMap<>();

  /** Each running container's networks in the last pass, by its namespace. */
  private Map<String, Set<String>> attached = Map.of();

  private boolean adopted;

  /** Whether uplinks may have addresses. The previous agent may have left them. */
  private boolean revealed = true;

  private boolean stopped;
  private String failure = "";
  private volatile List<Problem> problems = List.of();

  /**
   * Creates a controller.
   *
   * @param reported the gateways that Docker reports for a network, by its ID
   * @param firewallChanged asks for a {@link #guard} pass
   */
  public RouterController(
      ControlPlane control,
      Path pluginSocket,
      Function<String, List<InetAddress>> reported,
      Runnable firewallChanged) {
    this.control = control;
    this.reported = reported;
    this.firewallChanged = firewallChanged;
    router = open(pluginSocket);
  }

  /** Unlike the agent's runtime directory, the plugins' directory outlives the agent. */
  public static DockerRouter open(Path pluginSocket) {
    return new DockerRouter(Path.of(pluginSocket + ".router"));
  }

  /** Handles a Join, so that little is left to do once Docker has added the uplink. */
  public synchronized void joined(LocalEndpoint endpoint) {
    attempt(() -> {
      aliases.remove(endpoint.record().networkId());
      member(endpoint, this::overlayOf).ifPresent(member -> router.prepare(member.leg()));
    });
  }

  /**
   * Takes over as soon as Docker has added a default route. Before Docker 28.1 no driver call
   * follows that, and the process starts some milliseconds later.
   */
  public void awaitUplink(LocalEndpoint endpoint) {
    Path path = Path.of(endpoint.netns());
    if (!endpoint.mayUseDockerRouter() || overlayOf(endpoint).isEmpty()) {
      return;
    }
    long start = System.nanoTime();
    try (NetworkNamespace namespace = NetworkNamespace.open(path);
        DefaultRouteWatch routes = namespace.visit(DefaultRouteWatch::new)) {
      boolean routed = namespace.call(() -> RouteTables.hasDefaultRoute(false));
      while (!routed
          && System.nanoTime() - start < WATCH_NANOS
          && NetworkNamespace.isMountedOn(path)) {
        routed = routes.await(WAIT_MILLIS);
      }
      // The route of IPv6 follows that of IPv4.
      if (routed && !update(endpoint.netns()) && routes.await(WAIT_MILLIS)) {
        var _ = update(endpoint.netns());
      }
    }
  }

  /**
   * Handles EndpointOperInfo. From Docker 28.1 it follows each connection to a network, and
   * precedes the container's process.
   */
  public void connected(Owner owner) {
    control.endpoints(local -> local.of(owner)).map(LocalEndpoint::netns).ifPresent(this::update);
  }

  /**
   * Handles Leave, while the interface is still there. Another network may take over the way out.
   */
  public synchronized void left(String netns) {
    attempt(() -> {
      List<Member> remaining = members(netns::equals).getOrDefault(netns, List.of());
      if (remaining.isEmpty() || !SandboxPaths.isNamespace(netns)) {
        router.remove(netns);
      } else {
        router.update(Map.of(netns, remaining));
      }
    });
  }

  /**
   * Handles the first call of an engine that is not serving its API yet, which it makes before it
   * restores live containers.
   */
  public synchronized void engineStarting() {
    attempt(() -> {
      revealed = true;
      router.reveal(true);
    });
  }

  /**
   * Follows the containers that have gained or lost a network. That can remove their uplink, or
   * bring a new one.
   */
  public synchronized void reconcile(ContainerTable table) {
    Map<String, Set<String>> before = attached;
    attached =
        table.all().stream()
            .filter(container -> container.isRunning() && !container.sandbox().isEmpty())
            .collect(
                Collectors.toMap(
                    Container::sandbox,
                    container -> container.aliases().keySet(),
                    (first, _) -> first));
    List<String> changed =
        attached.keySet().stream()
            .filter(netns -> !Objects.equals(attached.get(netns), before.get(netns)))
            .toList();
    attempt(() -> {
      if (revealed && table.complete()) {
        revealed = false;
        router.reveal(false);
      }
      update(
          changed.stream()
              .filter(netns -> before.containsKey(netns) || !members(netns::equals).isEmpty())
              .toList());
    });
  }

  /**
   * Retries failures, drops the containers that left without a call, and repairs the router. While
   * the host's links do not change, most calls do nothing.
   */
  public synchronized void audit() {
    if (stopped || !takeAudit()) {
      return;
    }
    failure = "";
    attempt(() -> {
      aliases.clear();
      Map<String, List<Member>> all = members(_ -> true);
      router.known().stream()
          .filter(netns -> !all.containsKey(netns) || !SandboxPaths.isNamespace(netns))
          .forEach(router::remove);
      Set<String> served = router.served();
      update(
          all.keySet().stream()
              .filter(netns -> !served.contains(netns) || router.failures().containsKey(netns))
              .toList());
      router.audit(
          all.values().stream().flatMap(List::stream).map(Member::leg).distinct().toList());
    });
  }

  private boolean takeAudit() {
    // Nothing here announces that a remote endpoint has taken an alias.
    if (!links.take(() -> quietCalls = 0).isEmpty()
        || !problems.isEmpty()
        || !router.known().equals(router.served())
        || aliases.values().stream().anyMatch(addresses -> !addresses.isEmpty())) {
      quietCalls = 0;
    }
    return quietCalls++ % QUIET_CALLS_PER_AUDIT == 0;
  }

  /** Repairs the router's rules in the host's firewall. */
  public void guard() {
    // The driver's calls must not wait for iptables.
    List<ApplyFailure> failures = router.guardIptables();
    synchronized (this) {
      failures.stream().findFirst().ifPresent(found -> failure = found.text());
      attempt(router::guardTables);
    }
  }

  private synchronized boolean update(String netns) {
    attempt(() -> update(List.of(netns)));
    return router.served().contains(netns);
  }

  private void update(Collection<String> namespaces) {
    Map<String, List<Member>> wanted =
        namespaces.isEmpty() ? new HashMap<>() : members(Set.copyOf(namespaces)::contains);
    namespaces.forEach(netns -> wanted.putIfAbsent(netns, List.of()));
    wanted.keySet().removeIf(netns -> !SandboxPaths.isNamespace(netns));
    if (!wanted.isEmpty()) {
      router.update(wanted);
    }
  }

  /**
   * Runs a step, after taking over from the previous agent. A failure must not fail the engine's
   * call.
   */
  private void attempt(Runnable step) {
    if (stopped) {
      return;
    }
    try {
      if (!adopted) {
        update(members(_ -> true).keySet());
        adopted = true;
      }
      step.run();
      if (firewall == null && router.exists()) {
        firewall =
            NetlinkWatch.open(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES, firewallChanged);
        firewallChanged.run();
      }
    } catch (KernelException
        | LibcException
        | NetlinkException
        | MissingCapabilityException
        | UncheckedIOException e) {
      failure = String.valueOf(e.getMessage());
      adopted = false; // so that the next step tries every container again
    }
    problems = findProblem().stream().toList();
  }

  private Optional<Problem> findProblem() {
    Map<String, String> failures = router.failures();
    return Optional.of(failure)
        .filter(text -> !text.isEmpty())
        .or(() ->
            (failures.isEmpty() ? List.<LocalEndpoint>of() : control.ownedBy(Owner.Kind.DOCKER))
                .stream()
                    // A stopping container takes its namespace with it.
                    .filter(endpoint ->
                        failures.containsKey(endpoint.netns())
                            && SandboxPaths.isNamespace(endpoint.netns()))
                    .map(endpoint ->
                        "container "
                            + endpoint.record().name()
                            + ": "
                            + failures.get(endpoint.netns()))
                    .findFirst())
        .map(cause ->
            Problem.warn(
                "docker-address-visible",
                "the router cannot stand in for containers on docker_gwbridge: " + cause,
                "remove the cause, or run 'weft network update NAME --docker-interfaces one' and restart the containers"));
  }

  /** Deletes the router, as this host has left its cluster. */
  public synchronized void delete() {
    stopped = true;
    router.delete();
  }

  public void problems(Consumer<Problem> report) {
    problems.forEach(report);
  }

  /** The endpoints that can carry outside traffic, by namespace. */
  private Map<String, List<Member>> members(Predicate<String> namespaces) {
    Map<String, List<Member>> found = new HashMap<>();
    Map<String, Optional<Network>> overlays = new HashMap<>();
    for (LocalEndpoint endpoint : control.ownedBy(Owner.Kind.DOCKER)) {
      if (!endpoint.netns().isEmpty() && namespaces.test(endpoint.netns())) {
        member(endpoint, e -> overlays.computeIfAbsent(e.record().networkId(), _ -> overlayOf(e)))
            .ifPresent(member ->
                found.computeIfAbsent(endpoint.netns(), _ -> new ArrayList<>()).add(member));
      }
    }
    return found;
  }

  private Optional<Member> member(
      LocalEndpoint endpoint, Function<LocalEndpoint, Optional<Network>> overlay) {
    return Optional.of(endpoint)
        .filter(LocalEndpoint::mayUseDockerRouter)
        .flatMap(overlay)
        .map(network ->
            new Member(
                new Leg(
                    network.vni(),
                    network.subnets(),
                    aliases.computeIfAbsent(network.id(), _ -> aliasesOf(network))),
                endpoint.record().mac(),
                endpoint.record().ips()));
  }

  private Optional<Network> overlayOf(LocalEndpoint endpoint) {
    return control
        .registry(view -> view.networkById(endpoint.record().networkId()))
        .filter(network -> network.kind() == NetworkKind.OVERLAY);
  }

  /** Only this engine keeps its gateway free, so another host's endpoint may have that address. */
  private List<InetAddress> aliasesOf(Network network) {
    List<InetAddress> gateways = new ArrayList<>(reported.apply(network.id()));
    gateways.removeAll(RouterAddresses.all(network.subnets()));
    if (!gateways.isEmpty()) {
      control.read(EndpointQueries::lastKnownEndpoints).values().stream()
          .flatMap(List::stream)
          .forEach(endpoint -> gateways.removeAll(endpoint.ips()));
      control
          .ownedBy(Owner.Kind.DOCKER)
          .forEach(endpoint -> gateways.removeAll(endpoint.record().ips()));
    }
    return List.copyOf(gateways);
  }

  @Override
  public synchronized void close() {
    stopped = true;
    if (firewall != null) {
      firewall.close();
    }
    links.close();
    router.close();
  }
}
