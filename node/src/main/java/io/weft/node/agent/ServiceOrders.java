package io.weft.node.agent;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.ip.IpAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What the API's commands about services do. */
final class ServiceOrders {
  private final CoreCalls calls;

  ServiceOrders(CoreCalls calls) {
    this.calls = calls;
  }

  List<ServiceView> all() {
    return calls.look(
        core -> core.registry().services().stream().map(s -> view(core.registry(), s)).toList());
  }

  CompletableFuture<ServiceView> create(ServiceRequest request) {
    IpAddress wanted;
    try {
      wanted = request.ip() == null ? null : IpAddress.parse(request.ip());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "ip: " + e.getMessage(), e);
    }
    return submit(new RegistryCommand.CreateService(request.name(), request.network(), wanted));
  }

  CompletableFuture<ServiceView> remove(String name) {
    return submit(new RegistryCommand.RemoveService(name));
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

  static ServiceView view(Service service, @Nullable String host) {
    return new ServiceView(service.name(), service.network(), service.address().toString(), host);
  }
}
