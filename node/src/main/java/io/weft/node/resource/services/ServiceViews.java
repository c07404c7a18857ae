package io.weft.node.resource.services;

import static java.util.Objects.requireNonNullElse;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.ServiceView;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.services.ServiceController;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.Rotation;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts services to and from the API's form. */
public final class ServiceViews {
  private ServiceViews() {}

  /** All services with their backends. For the control thread. */
  public static List<ServiceView> all(HostCore core) {
    return core.registry().services().stream().map(service -> of(core, service)).toList();
  }

  static ServiceView of(HostCore core, Service service) {
    return view(
        service,
        core.registry().holder(service).map(NodeId::hex).orElse(null),
        service.isBalanced() ? backends(core, service) : null);
  }

  /** Only what the registry knows. */
  public static ServiceView definition(Service service) {
    return view(service, null, null);
  }

  private static ServiceView view(
      Service service, @Nullable String host, @Nullable List<BackendView> backends) {
    return new ServiceView(
        service.name(),
        service.network(),
        service.address().toString(),
        host,
        Objects.toString(service.address6(), null),
        service.isBalanced() ? balancer(service.balancing()) : null,
        backends);
  }

  static List<BackendView> backends(HostCore core, Service service) {
    List<Backend> all = core.controller(ServiceController.class).backends(service.name());
    Set<Backend> active = Set.copyOf(Rotation.active(all));
    boolean counted = service.balancing().algorithm() == Frontend.Algorithm.LEAST_CONNECTIONS;
    return all.stream()
        .map(
            b ->
                new BackendView(
                    b.endpoint().id(),
                    b.endpoint().name(),
                    IpAddress.of(b.endpoint().ips().getFirst()).toString(),
                    b.host().hex(),
                    b.state().label(),
                    b.weight(),
                    active.contains(b),
                    counted ? b.connections() : null))
        .sorted(Comparator.comparing(BackendView::name))
        .toList();
  }

  private static BalancerView balancer(ServiceSpec spec) {
    HealthCheck health = spec.health();
    return new BalancerView(
        spec.selector().labels(),
        spec.ports().stream().map(ServicePort::toString).toList(),
        spec.ports().stream().flatMap(p -> p.publishedText().stream()).toList(),
        spec.algorithm().label(),
        health.probe().toString(),
        health.intervalMillis(),
        health.timeoutMillis(),
        health.maxFails(),
        health.ejectMillis(),
        spec.preserveClient() ? true : null);
  }

  static ServiceSpec spec(BalancerView view) {
    try {
      List<ServicePort> ports =
          ServicePort.parse(view.ports(), requireNonNullElse(view.publish(), List.of()));
      boolean udpOnly = ServiceSpec.targets(ports, PortRange.Protocol.TCP).isEmpty();
      String check = ports.isEmpty() ? "none" : udpOnly ? "udp" : "tcp";
      HealthCheck defaults =
          HealthCheck.of(Probe.parse(requireNonNullElse(view.health(), check), ports));
      return new ServiceSpec(
          new LabelSelector(view.selector()),
          ports,
          ServiceSpec.algorithm(requireNonNullElse(view.algorithm(), "round-robin")),
          new HealthCheck(
              defaults.probe(),
              requireNonNullElse(view.healthIntervalMillis(), defaults.intervalMillis()),
              requireNonNullElse(view.healthTimeoutMillis(), defaults.timeoutMillis()),
              requireNonNullElse(view.maxFails(), defaults.maxFails()),
              requireNonNullElse(view.ejectMillis(), defaults.ejectMillis())),
          requireNonNullElse(view.preserveClient(), false));
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, InputText.excerpt(String.valueOf(e.getMessage())), e);
    }
  }
}
