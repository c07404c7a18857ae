package io.weft.node.resource.services;

import static java.util.Objects.requireNonNullElse;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.ClientView;
import io.weft.node.api.view.ServiceUpdate;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.SplitGroupView;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.Connections;
import io.weft.overlay.service.Rotation;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Frontend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Converts services to and from the API's form. */
public final class ServiceViews {
  private ServiceViews() {}

  /** All services with their backends. For the control thread. */
  public static List<ServiceView> all(ServiceQueries core) {
    return core.registry().services().stream().map(service -> of(core, service)).toList();
  }

  static ServiceView of(ServiceQueries core, Service service) {
    return view(
        service,
        core.registry().holder(service).map(NodeId::hex).orElse(null),
        service.isBalanced() ? backends(core, service) : null,
        service.isBalanced() ? groups(core, service) : null);
  }

  /** A service's definition in the registry, without its backends. */
  public static ServiceView definition(Service service) {
    return view(service, null, null, null);
  }

  private static ServiceView view(
      Service service,
      @Nullable String host,
      @Nullable List<BackendView> backends,
      @Nullable List<SplitGroupView> groups) {
    return new ServiceView(
        service.name(),
        service.network(),
        service.address().toString(),
        host,
        Objects.toString(service.address6(), null),
        service.isBalanced() ? balancer(service.balancing()) : null,
        backends,
        groups);
  }

  private static @Nullable List<SplitGroupView> groups(ServiceQueries core, Service service) {
    ServiceSpec spec = service.balancing();
    if (spec.split() == null) {
      return null;
    }
    List<Backend> all = core.backends(service.name());
    List<Rotation.Group> active = Rotation.groups(spec, all);
    int total = active.stream().mapToInt(Rotation.Group::share).sum();
    List<SplitGroupView> views = new ArrayList<>();
    Map<String, Integer> shares = new LinkedHashMap<>(spec.split().shares());
    if (Rotation.active(spec, all).stream().anyMatch(b -> b.isUnlabelled(spec))) {
      shares.put("", 0);
    }
    for (var share : shares.entrySet()) {
      String value = share.getKey();
      double parts = active.stream().mapToDouble(g -> g.share() * fraction(g, spec, value)).sum();
      double percent = Math.rint(1_000 * parts / Math.max(1, total)) / 10;
      List<String> ids =
          all.stream()
              .filter(b -> value.isEmpty() ? b.isUnlabelled(spec) : b.group(spec).equals(value))
              .map(b -> b.endpoint().id())
              .toList();
      views.add(new SplitGroupView(value, share.getValue(), percent, ids));
    }
    return views;
  }

  /**
   * The fraction of a group's traffic that goes to one label value. The fallback group can mix
   * several values, which then divide it by weight.
   */
  private static double fraction(Rotation.Group group, ServiceSpec spec, String value) {
    List<Backend> all = group.backends();
    return all.stream().filter(b -> b.group(spec).equals(value)).mapToDouble(Backend::weight).sum()
        / all.stream().mapToInt(Backend::weight).sum();
  }

  static List<BackendView> backends(ServiceQueries core, Service service) {
    List<Backend> all = core.backends(service.name());
    Set<Backend> active = Set.copyOf(Rotation.active(service.balancing(), all));
    boolean counted = service.balancing().algorithm() == Frontend.Algorithm.LEAST_CONNECTIONS;
    return all.stream()
        .map(b -> {
          List<ClientView> clients = clients(core, core.clients(b));
          boolean drained = !clients.isEmpty() || b.state() == BackendState.DRAINED;
          int connections =
              drained
                  ? clients.stream().mapToInt(c -> c.active() + c.idle()).sum()
                  : b.connections();
          return new BackendView(
              b.endpoint().id(),
              b.endpoint().name(),
              IpAddress.of(b.endpoint().ips().getFirst()).toString(),
              b.host().hex(),
              b.state().label(),
              b.weight(),
              active.contains(b),
              counted || drained ? connections : null,
              drained ? clients : null);
        })
        .sorted(Comparator.comparing(BackendView::name))
        .toList();
  }

  /** Names the clients of a drained endpoint. */
  static List<ClientView> clients(ServiceQueries core, List<Connections.Client> clients) {
    return clients.stream().map(client -> client(core, client)).toList();
  }

  private static ClientView client(ServiceQueries core, Connections.Client client) {
    String ip = IpAddress.of(client.address()).toString();
    for (var host : core.lastKnownEndpointSnapshot().byHost().entrySet()) {
      for (EndpointRecord e : host.getValue().values()) {
        if (e.ips().contains(client.address())) {
          String name = e.gateway() == null ? e.name() : "(gateway)";
          return new ClientView(name, ip, host.getKey().hex(), client.active(), client.idle());
        }
      }
    }
    return new ClientView(null, ip, null, client.active(), client.idle());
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
        spec.preserveClient() ? true : null,
        Objects.toString(spec.split(), null),
        spec.maxConnections() == 0 ? null : spec.maxConnections());
  }

  static ServiceSpec spec(BalancerView view) {
    return spec(view.selector(), ServiceUpdate.optionsOf(view));
  }

  static ServiceSpec updated(ServiceSpec old, ServiceUpdate update) {
    if (!ServiceOptions.KEYS.containsAll(update.options().keySet())) {
      throw new ApiException(
          ErrorKind.USAGE, "unknown option; use " + String.join(", ", ServiceOptions.KEYS));
    }
    Map<String, String> options = ServiceOptions.format(old);
    options.putAll(update.options());
    options.values().removeIf(String::isEmpty);
    return spec(requireNonNullElse(update.selector(), old.selector().labels()), options);
  }

  private static ServiceSpec spec(SortedMap<String, String> selector, Map<String, String> options) {
    try {
      return ServiceOptions.parse(new LabelSelector(selector), options);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, InputText.excerpt(String.valueOf(e.getMessage())), e);
    }
  }
}
