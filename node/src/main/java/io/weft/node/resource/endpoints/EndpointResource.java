package io.weft.node.resource.endpoints;

import static java.util.Objects.requireNonNullElse;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.ContainerStatsList;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.HostZonesView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.EndpointIds;
import io.weft.node.dataplane.VethWirer;
import io.weft.node.dns.DnsService;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.node.metrics.ContainerStats;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.endpoint.AllowedAddresses;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.DeviceNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Serves endpoints, including this host's own. */
public final class EndpointResource {

  private static final String DEFAULT_IFNAME = "weft";

  private final InterfaceNames interfaceNames = new InterfaceNames();
  private final HostOptions options;
  private final CoreClient calls;
  private final DnsService dns;

  public EndpointResource(CoreClient calls, HostOptions options, DnsService dns) {
    this.calls = calls;
    this.options = options;
    this.dns = dns;
  }

  @Route(
      value = "GET /v1/endpoints",
      summary = "List the endpoints of all hosts",
      description = "Eventually consistent. Ordered by network, then address.")
  public EndpointsView listEndpoints() {
    FreshnessView freshness = calls.freshness(true);
    return new EndpointsView(
        calls.endpoints(EndpointViews::endpoints).get(), freshness.stale(), freshness.ageSeconds());
  }

  @Route(
      value = "GET /v1/container-stats",
      summary = "List the TCP and drop counters of this host's containers",
      description = "One entry for each network namespace that has an endpoint, except the host's.")
  public ContainerStatsList listContainerStats() {
    return new ContainerStatsList(
        ContainerStats.read(calls.endpoints(EndpointQueries::localEndpoints)));
  }

  @Route(
      value = "POST /v1/endpoints",
      summary = "Attach an endpoint",
      description = "Creates an interface in a network namespace of this host.")
  public CompletableFuture<EndpointView> attach(AttachRequest request) {
    CompletableFuture<EndpointView> attached = create(request);
    if (!requireNonNullElse(request.dns(), false)) {
      return attached;
    }
    // The caller may start a program that resolves names as soon as this returns.
    return attached.thenApplyAsync(
        view -> {
          dns.serveNow(request.netns());
          return view;
        },
        Thread::startVirtualThread);
  }

  private CompletableFuture<EndpointView> create(AttachRequest request) {
    EndpointOptions wanted = options(request);
    calls.catchUp(request.network());
    String ifName = request.ifname();
    return ifName != null
        ? create(request, ifName, wanted)
        : interfaceNames.claim(
            request.netns(),
            DEFAULT_IFNAME,
            namesIn(request.netns()),
            free -> create(request, free, wanted));
  }

  private CompletableFuture<EndpointView> create(
      AttachRequest request, String ifName, EndpointOptions wanted) {
    String id = EndpointIds.next();
    return submit(
        new AttachOrder(
            id,
            request.network(),
            request.netns(),
            ifName,
            request.ip(),
            request.name(),
            request.labels(),
            requireNonNullElse(request.aliases(), List.of()),
            Owner.attached(id, ifName),
            wanted));
  }

  private static EndpointOptions options(AttachRequest request) {
    try {
      return new EndpointOptions(
          requireNonNullElse(request.dns(), false),
          requireNonNullElse(request.defaultRoute(), false),
          AllowedAddresses.parse(requireNonNullElse(request.allowedAddresses(), List.of())));
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "allowed address: " + e.getMessage(), e);
    }
  }

  @Route(
      value = "POST /v1/exposed",
      summary = "Expose a network to this host",
      description = "Creates or updates the host's own endpoint.")
  public CompletableFuture<EndpointView> expose(ExposeRequest request) {
    Optional<LocalEndpoint> before = exposed(request.network());
    return update(request)
        .thenComposeAsync(
            view -> {
              Optional<String> error =
                  dns.hostZones().zones().stream()
                      .filter(zone -> zone.network().equals(view.network()))
                      .flatMap(zone -> Optional.ofNullable(zone.error()).stream())
                      .findFirst();
              if (error.isEmpty() || !requireNonNullElse(request.dns(), false)) {
                return CompletableFuture.completedFuture(view);
              }
              ApiException refusal =
                  new ApiException(
                      ErrorKind.REFUSED,
                      "cannot serve the network's names, so nothing is changed: " + error.get());
              return before
                  .map(this::restore)
                  .orElseGet(() -> unexpose(request.network()))
                  .thenCompose(_ -> CompletableFuture.<EndpointView>failedFuture(refusal));
            },
            Thread::startVirtualThread);
  }

  private CompletableFuture<EndpointView> restore(LocalEndpoint endpoint) {
    Metadata was = Metadata.of(endpoint.record());
    return update(
        new ExposeRequest(
            endpoint.networkName(),
            null,
            was.name(),
            was.labels(),
            was.aliases(),
            endpoint.options().dns()));
  }

  private CompletableFuture<EndpointView> update(ExposeRequest request) {
    String name = request.network();
    Network network = calls.network(name);
    Metadata current =
        exposed(name).map(e -> Metadata.of(e.record())).orElseGet(() -> defaults(name));
    boolean hadDns = exposed(name).filter(e -> e.options().dns()).isPresent();
    boolean wantsDns = requireNonNullElse(request.dns(), hadDns);
    return submit(
            new AttachOrder(
                EndpointIds.next(),
                name,
                VethWirer.HOST_NETNS,
                DeviceNames.exposed(network.vni()),
                request.ip(),
                requireNonNullElse(request.name(), current.name()),
                requireNonNullElse(request.labels(), current.labels()),
                requireNonNullElse(request.aliases(), current.aliases()),
                hostOwner(name),
                new EndpointOptions(wantsDns, false)))
        .thenApplyAsync(
            view -> {
              if (hadDns || wantsDns) {
                dns.serveHostNow();
              }
              return view;
            },
            Thread::startVirtualThread);
  }

  @Route(
      value = "GET /v1/host-zones",
      summary = "List the DNS zones served to this host",
      description = "One for each network that is exposed with DNS.")
  public HostZonesView listHostZones() {
    return dns.hostZones();
  }

  @Route(
      value = "DELETE /v1/exposed/{network}",
      summary = "Stop exposing a network",
      description = "Removes the host's own endpoint.")
  public CompletableFuture<EndpointView> unexpose(
      @Param(name = "network", description = "The network name.") String network) {
    LocalEndpoint endpoint =
        exposed(network)
            .orElseThrow(() ->
                notFound(
                    "network '%s' is not exposed on this host; see 'weft endpoints'"
                        .formatted(calls.network(network).name())));
    return calls
        .<Boolean>ask(reply ->
            new HostInput.EndpointStep(new EndpointRequest.Release(endpoint.owner(), false, reply)))
        .thenCompose(_ -> view(endpoint));
  }

  private Optional<LocalEndpoint> exposed(String network) {
    return calls.endpoints(EndpointQueries::allocations).stream()
        .filter(e -> e.owner().equals(hostOwner(network)))
        .findFirst();
  }

  private Metadata defaults(String network) {
    String name = options.identity().name() + "-" + network;
    boolean worker = calls.registry(registry -> registry.isWorker(options.identity().id()));
    return new Metadata(
        worker ? name.replace('.', '-') : name, new TreeMap<>(), List.of(), List.of());
  }

  private static Owner hostOwner(String network) {
    return new Owner(Owner.Kind.HOST, network, "");
  }

  private static ApiException notFound(String message) {
    return new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, message);
  }

  private CompletableFuture<EndpointView> submit(AttachOrder order) {
    return calls
        .<LocalEndpoint>ask(answer -> new HostInput.Attach(order, answer))
        .thenCompose(this::view);
  }

  /** The interface names of Weft's endpoints in a namespace. */
  private Set<String> namesIn(String netns) {
    return calls.endpoints(EndpointQueries::localEndpoints).stream()
        .filter(e -> e.netns().equals(netns))
        .map(LocalEndpoint::ifName)
        .collect(Collectors.toSet());
  }

  /**
   * Builds an endpoint's view on another thread. Replies complete on the control thread, which must
   * not wait for its own query.
   */
  private CompletableFuture<EndpointView> view(LocalEndpoint endpoint) {
    return CompletableFuture.supplyAsync(
        () -> calls.registry(view -> EndpointViews.view(endpoint, view, options.identity().id())),
        Thread::startVirtualThread);
  }

  @Route(
      value = "DELETE /v1/endpoints/{endpoint}",
      summary = "Detach an endpoint",
      description =
          "Removes an endpoint of this host and releases its addresses. A backend is drained first, for up to 10 s.")
  public CompletableFuture<EndpointView> detach(
      @Param(name = "endpoint", description = "The endpoint name or ID.") String endpoint) {
    return calls
        .<Boolean>ask(reply -> new ServiceInput.Retire(endpoint, reply))
        .thenCompose(
            _ -> calls.<LocalEndpoint>ask(answer -> new HostInput.Detach(endpoint, answer)))
        .thenCompose(this::view);
  }
}
