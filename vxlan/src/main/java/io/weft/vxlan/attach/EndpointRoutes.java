package io.weft.vxlan.attach;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.NetlinkException;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Manages the routes and rules in endpoints' namespaces. It receives no notifications from there,
 * so it enters one after a change or a failure, and audits those with routes at each resync.
 */
public final class EndpointRoutes implements Manager {
  public static final String NAME = "endpoint-routes";

  /** Bounds how long an audit can delay an attach. */
  private static final int AUDITS_PER_PASS = 32;

  private record Target(
      Map<IpPrefix, InetAddress> nextHops,
      Set<IpPrefix> unreachable,
      List<IpPrefix> gateway,
      boolean exported) {
    static Target of(DesiredRouting routing) {
      DesiredGateway own = routing.gateway();
      return new Target(
          routing.nextHops(),
          routing.unreachable(),
          own == null ? List.of() : own.addresses(),
          own != null && own.exports());
    }
  }

  private static final class Network {
    Target target = Target.of(DesiredRouting.NONE);
    FilterNetwork endpoints = FilterNetwork.empty(0);

    /**
     * The route destinations that this agent has planned. After a restart it removes only these
     * until every host is settled.
     */
    final Set<IpPrefix> planned = new TreeSet<>();
  }

  private record Endpoint(
      String id, Network network, MacAddress mac, String path, long netns, boolean behindRouter) {
    List<PortRange> preserved() {
      return network.endpoints.preserved().getOrDefault(id, List.of());
    }

    boolean hasOutsideClients() {
      return network.target.exported() || !preserved().isEmpty();
    }
  }

  private static final class Namespace {
    final List<Endpoint> members = new ArrayList<>();
    final List<Endpoint> departed = new ArrayList<>();
    boolean mayHaveRoutes;
    int failedAttempts;

    boolean hasSibling(Endpoint endpoint) {
      return members.stream().filter(other -> other.network == endpoint.network).count() > 1;
    }

    boolean needsRoutes() {
      return members.stream()
          .anyMatch(e ->
              !e.network.target.nextHops().isEmpty()
                  || !e.network.target.unreachable().isEmpty()
                  || e.hasOutsideClients()
                  || hasSibling(e));
    }
  }

  private final Kernel host;
  private final Map<Integer, Network> networks = new TreeMap<>();
  private final Map<String, Endpoint> endpoints = new TreeMap<>();
  private final Map<Long, Namespace> namespaces = new TreeMap<>();
  private final Map<Long, ApplyFailure> failures = new TreeMap<>();
  private final Set<Long> dirty = new TreeSet<>();
  private final LinkedHashSet<Long> unaudited = new LinkedHashSet<>();

  /** Endpoints whose namespace path does not exist. */
  private final Map<String, Network> unresolved = new TreeMap<>();

  private boolean settled;

  public EndpointRoutes(Kernel host) {
    this.host = host;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "endpoint-routes",
        "cannot update the routes of " + cause,
        "attach it again if this persists");
  }

  @Override
  public boolean needsPolling() {
    return !dirty.isEmpty() || !unaudited.isEmpty();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    track(desired);
    boolean adopt = !settled && desired.settled().byDefault();
    settled = desired.settled().byDefault();
    if (depth != ReconcileDepth.CHANGES) {
      new TreeMap<>(unresolved).forEach(this::place);
    }
    if (adopt || depth == ReconcileDepth.RESYNC) {
      namespaces.forEach((id, namespace) -> {
        namespace.mayHaveRoutes |= adopt; // those of the previous agent
        if (namespace.mayHaveRoutes) {
          unaudited.add(id);
        }
      });
    }
    int audits = adopt || depth != ReconcileDepth.CHANGES ? AUDITS_PER_PASS : 0;
    for (int i = 0; i < audits && !unaudited.isEmpty(); i++) {
      dirty.add(unaudited.removeFirst());
    }
    dirty.removeIf(
        id -> reconcile(id) || (depth != ReconcileDepth.CHANGES && retriesExhausted(id)));
    return ApplyReport.UNCHANGED.and(List.copyOf(failures.values()));
  }

  private void track(DesiredState desired) {
    Map<Integer, Network> gone = new TreeMap<>(networks);
    for (FilterNetwork next : desired.policy().networks()) {
      gone.remove(next.vni());
      update(networks.computeIfAbsent(next.vni(), _ -> new Network()), next);
    }
    gone.forEach((vni, network) -> update(network, FilterNetwork.empty(vni)));
    networks.keySet().removeAll(gone.keySet());
    for (DesiredNetwork planned : desired.networks()) {
      Network network = networks.get(planned.vni());
      Target target = Target.of(planned.routing());
      if (network != null && !target.equals(network.target)) {
        network.target = target;
        network.endpoints.ports().keySet().forEach(this::touch);
        if (!settled) {
          network.planned.addAll(target.nextHops().keySet());
        }
      }
    }
  }

  private void update(Network network, FilterNetwork next) {
    FilterNetwork before = network.endpoints;
    network.endpoints = next;
    next.ports()
        .diff(
            before.ports(),
            (id, old, port) -> {
              if (old == null
                  || port == null
                  || !old.port().namespace().equals(port.port().namespace())
                  || !old.port().mac().equals(port.port().mac())) {
                place(id, network);
              }
            });
    next.preserved().diff(before.preserved(), (id, _, _) -> touch(id));
  }

  /** Moves an endpoint to the namespace that the plan gives it, if any. */
  private void place(String id, Network network) {
    touch(id);
    unresolved.remove(id);
    Endpoint old = endpoints.remove(id);
    if (old != null) {
      namespace(old.netns).members.remove(old);
      namespace(old.netns).departed.add(old);
    }
    FilterNetwork.Port port = network.endpoints.ports().get(id);
    if (port == null || port.port().netns().isEmpty()) {
      return;
    }
    OptionalLong netns = host.namespaceId(port.port().netns());
    if (netns.isPresent()) {
      Endpoint endpoint =
          new Endpoint(
              id,
              network,
              port.port().mac(),
              port.port().netns(),
              netns.getAsLong(),
              port.port().namespace().behindRouter());
      endpoints.put(id, endpoint);
      namespace(endpoint.netns).members.add(endpoint);
      touch(id);
    } else {
      unresolved.put(id, network);
    }
  }

  private Namespace namespace(long id) {
    return namespaces.computeIfAbsent(id, _ -> new Namespace());
  }

  private void touch(String id) {
    Endpoint endpoint = endpoints.get(id);
    if (endpoint != null) {
      dirty.add(endpoint.netns);
    }
  }

  /**
   * Counts a failure, and returns whether the prompt retries are used up. An endpoint can cause
   * failures itself, so after that only a change or an audit retries.
   */
  private boolean retriesExhausted(long id) {
    return ++namespace(id).failedAttempts >= Managers.PROMPT_RETRIES;
  }

  /** Reconciles one namespace, and returns false if that must be repeated. */
  private boolean reconcile(long id) {
    failures.remove(id);
    Namespace namespace = namespace(id);
    boolean needed = namespace.needsRoutes();
    namespace.mayHaveRoutes |= needed;
    try {
      if (namespace.mayHaveRoutes && !enter(id, namespace) && needed) {
        return false;
      }
    } catch (LibcException | KernelException | NetlinkException | MissingCapabilityException e) {
      if (!namespace.members.isEmpty()) {
        String endpoint = namespace.members.getFirst().id;
        failures.put(id, new ApplyFailure(null, "endpoint " + endpoint + ": " + e.getMessage()));
        return false;
      }
    }
    namespace.mayHaveRoutes = needed;
    namespace.failedAttempts = 0;
    namespace.departed.clear();
    if (namespace.members.isEmpty()) {
      namespaces.remove(id);
    }
    return true;
  }

  /** Enters a namespace and applies its routes. Returns false if an interface is not up yet. */
  private boolean enter(long id, Namespace namespace) {
    Predicate<String> leadsThere = path -> host.namespaceId(path).equals(OptionalLong.of(id));
    Optional<String> path =
        Stream.concat(namespace.members.stream(), namespace.departed.stream())
            .map(Endpoint::path)
            .filter(leadsThere)
            .findFirst();
    if (path.isEmpty()) {
      if (namespace.needsRoutes()) {
        throw new KernelException(KernelException.Kind.NOT_FOUND, "its namespace path is gone");
      }
      return true;
    }
    try (Kernel inside = host.enter(path.get())) {
      NamespaceRoutes routes = new NamespaceRoutes(inside);
      namespace.departed.forEach(endpoint -> routes.claim(endpoint.mac));
      boolean complete = true;
      for (Endpoint endpoint : namespace.members) {
        LinkState link = routes.claim(endpoint.mac).orElse(null);
        if (link == null) {
          complete = false;
          continue;
        }
        if (namespace.hasSibling(endpoint)) {
          routes.routeBySource(link);
        }
        if (!leadsThere.test(
            Kernel.OWN_NAMESPACE)) { // on the host, these could divert the underlay
          Network network = endpoint.network;
          routes.advertise(
              link,
              network.target.nextHops(),
              network.target.unreachable(),
              to -> !settled && !network.planned.contains(to));
          List<IpPrefix> via = endpoint.hasOutsideClients() ? network.target.gateway() : List.of();
          routes.routeReplies(link, via, endpoint.preserved(), endpoint.behindRouter);
        }
      }
      routes.apply();
      return complete;
    }
  }
}
