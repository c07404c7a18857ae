package io.weft.node.resource.services;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.Param;
import io.weft.node.api.Route;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.ServicesView;
import io.weft.node.control.CoreClient;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceCommands;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.ip.IpAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves service addresses. */
public final class ServiceResource {
  private final CoreClient calls;

  public ServiceResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(value = "GET /v1/services", summary = "List services", description = "Ordered by name.")
  public ServicesView listServices(
      @Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new ServicesView(all(), freshness.stale(), freshness.ageSeconds());
  }

  private List<ServiceView> all() {
    return calls.look(
        core -> core.registry().services().stream().map(s -> view(core.registry(), s)).toList());
  }

  @Route(
      value = "POST /v1/services",
      summary = "Assign an address to a service",
      description = "The address comes from the network's reserved range.")
  public CompletableFuture<ServiceView> createService(ServiceRequest request) {
    IpAddress wanted;
    try {
      wanted = request.ip() == null ? null : IpAddress.parse(request.ip());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "ip: " + e.getMessage(), e);
    }
    return submit(new ServiceCommands.CreateService(request.name(), request.network(), wanted));
  }

  @Route(
      value = "DELETE /v1/services/{service}",
      summary = "Remove a service",
      description = "Releases its address.")
  public CompletableFuture<ServiceView> removeService(
      @Param(name = "service", description = "The service name.") String name) {
    return submit(new ServiceCommands.RemoveService(name));
  }

  private CompletableFuture<ServiceView> submit(RegistryCommand command) {
    return calls
        .submit(command)
        .thenApply(answer -> ((CommandResult.ServiceAnswer) answer).service())
        .thenApply(service -> calls.look(core -> view(core.registry(), service)));
  }

  private static ServiceView view(RegistryView registry, Service service) {
    return view(service, registry.holder(service).map(NodeId::hex).orElse(null));
  }

  public static ServiceView view(Service service, @Nullable String host) {
    return new ServiceView(service.name(), service.network(), service.address().toString(), host);
  }
}
