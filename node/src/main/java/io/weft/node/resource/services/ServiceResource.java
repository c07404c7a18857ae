package io.weft.node.resource.services;

import static java.util.Objects.requireNonNullElse;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BackendRequest;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceUpdate;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.ServicesView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.RangeExchange;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.records.EndpointNames;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.service.Backend;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves services and their backends. */
public final class ServiceResource {
  private static final String NAME = "The service name.";

  private final CoreClient calls;

  public ServiceResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(value = "GET /v1/services", summary = "List services", description = "Ordered by name.")
  public ServicesView listServices(
      @Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new ServicesView(
        calls.services(ServiceViews::all), freshness.stale(), freshness.ageSeconds());
  }

  @Route(
      value = "GET /v1/services/{service}",
      summary = "Show a service",
      description = "With its backends, as this host sees them.")
  public ServiceView getService(@Param(name = "service", description = NAME) String name) {
    if (calls.registry(
        registry -> registry.services().stream().noneMatch(s -> s.name().equals(name)))) {
      var _ = calls.confirm(); // it may just have been created on another host
    }
    return calls.services(core -> ServiceViews.of(core, find(core, name)));
  }

  @Route(
      value = "POST /v1/services",
      summary = "Create a service",
      description =
          "With a balancer it gets a virtual address; without, one from the network's reserved range.")
  public CompletableFuture<ServiceView> createService(ServiceRequest request) {
    IpAddress wanted;
    try {
      wanted = request.ip() == null ? null : IpAddress.parse(request.ip());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "ip: " + e.getMessage(), e);
    }
    ServiceSpec spec = request.balancer() == null ? null : ServiceViews.spec(request.balancer());
    var command =
        new ServiceCommands.CreateService(request.name(), request.network(), wanted, spec);
    new PortConflicts(calls).requireFree(List.of(command));
    return view(
        spec == null
            ? calls.submit(command)
            : calls.ask(reply -> new RangeExchange.ClaimForService(command, reply)));
  }

  @Route(
      value = "PATCH /v1/services/{service}",
      summary = "Change a load-balanced service",
      description = "Keeps its addresses and connections.")
  public CompletableFuture<ServiceView> updateService(
      @Param(name = "service", description = NAME) String name, ServiceUpdate request) {
    var _ = calls.<Long>await(HostInput.Confirm::new);
    Service old = calls.cluster(core -> find(core, name));
    ResourceId id = ResourceId.service(name);
    if (ResourceId.LABELS.equals(calls.registry(RegistryView::owners).get(id))) {
      throw new ApiException(ErrorKind.REFUSED, id + " " + Batch.describeOwner(ResourceId.LABELS));
    }
    if (!old.isBalanced()) {
      throw new ApiException(
          ErrorKind.REFUSED, id + " is not load-balanced; remove it, and create it with --select");
    }
    ServiceSpec spec = ServiceViews.updated(old.balancing(), request);
    new PortConflicts(calls)
        .requireFree(List.of(new ServiceCommands.CreateService(name, old.network(), null, spec)));
    return view(calls.submit(new ServiceCommands.UpdateService(name, spec)));
  }

  @Route(
      value = "POST /v1/services/{service}",
      summary = "Drain, restore or reweight a backend",
      description =
          "Applies on every host, and does not wait. A drain takes the container out of all services, DNS and discovery.")
  public CompletableFuture<BackendView> setBackend(
      @Param(name = "service", description = NAME) String name, BackendRequest request) {
    Integer weight = request.weight();
    if (weight != null && (weight < 1 || weight > BackendSetting.MAX_WEIGHT)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "the weight must be from 1 to %d; to stop traffic, use 'weft service drain'"
              .formatted(BackendSetting.MAX_WEIGHT));
    }
    var _ = calls.confirm();
    ServiceCommands.SetBackend command =
        calls.services(core -> change(core, find(core, name), request));
    return calls
        .submit(command)
        .thenApply(_ ->
            calls.services(
                core -> backend(core, find(core, name), command.setting().endpointId())));
  }

  private static ServiceCommands.SetBackend change(
      ServiceQueries core, Service service, BackendRequest request) {
    BackendSetting old = service.settingOf(backend(core, service, request.endpoint()).id());
    List<String> present =
        ServiceViews.backends(core, service).stream().map(BackendView::id).toList();
    // Only when room is needed, and never the drain of a backend that is merely unknown.
    List<String> gone =
        service.settings().size() < RegistryLimits.MAX_BACKEND_SETTINGS
                || core.awaitedHost(core.registry()::active).isPresent()
            ? List.of()
            : service.settings().stream()
                .map(BackendSetting::endpointId)
                .filter(id -> !present.contains(id))
                .toList();
    return new ServiceCommands.SetBackend(
        service.name(),
        new BackendSetting(
            old.endpointId(),
            requireNonNullElse(request.weight(), old.weight()),
            requireNonNullElse(request.drained(), old.drained())),
        gone);
  }

  @Route(
      value = "DELETE /v1/services/{service}",
      summary = "Remove a service",
      description = "Releases its address.")
  public CompletableFuture<ServiceView> removeService(
      @Param(name = "service", description = NAME) String name) {
    return view(calls.submit(new ServiceCommands.RemoveService(name)));
  }

  private CompletableFuture<ServiceView> view(CompletableFuture<CommandResult.Answer> result) {
    return result
        .thenApply(answer -> ((CommandResult.ServiceAnswer) answer).service())
        .thenApply(service -> calls.services(core -> ServiceViews.of(core, service)));
  }

  private static Service find(ClusterQueries core, String name) {
    return core.registry().services().stream()
        .filter(service -> service.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                "there is no service '%s'; 'weft service ls' lists them".formatted(name)));
  }

  private static BackendView backend(ServiceQueries core, Service service, String text) {
    List<EndpointRecord> all =
        core.backends(service.name()).stream().map(Backend::endpoint).toList();
    List<EndpointRecord> own = core.ownRecords().stream().filter(all::contains).toList();
    List<EndpointRecord> found =
        EndpointNames.find(all, text).stream()
            .filter(e -> !(e.name().equals(text) && EndpointNames.isShadowed(e, own)))
            .toList();
    if (found.isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "service '%1$s' has no backend '%2$s'; see 'weft service backends %1$s'"
              .formatted(service.name(), text));
    }
    if (found.size() > 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' matches %d backends; use an address from 'weft service backends %s'"
              .formatted(text, found.size(), service.name()));
    }
    return ServiceViews.backends(core, service).stream()
        .filter(backend -> backend.id().equals(found.getFirst().id()))
        .findFirst()
        .orElseThrow();
  }
}
