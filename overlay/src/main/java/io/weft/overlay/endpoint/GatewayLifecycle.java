package io.weft.overlay.endpoint;

import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Creates this host's gateways on demand, and releases those that nothing uses. */
final class GatewayLifecycle {
  /**
   * How long an unused gateway is kept. This spares a restarting container the setup of the
   * gateway, the bridge and the NAT rules.
   */
  private static final long LINGER_MILLIS = 30_000;

  private final EndpointHost host;
  private final EndpointTable table;
  private final Allocator allocator;
  private final Lifecycle lifecycle;
  private final PlanWait plans;
  private final Set<String> networkIds = new TreeSet<>();
  private long sweepNanos = Long.MAX_VALUE;

  GatewayLifecycle(
      EndpointHost host,
      EndpointTable table,
      Allocator allocator,
      Lifecycle lifecycle,
      PlanWait plans) {
    this.host = host;
    this.table = table;
    this.allocator = allocator;
    this.lifecycle = lifecycle;
    this.plans = plans;
    table.all().stream()
        .filter(e -> e.record().gateway() != null)
        .forEach(e -> networkIds.add(e.record().networkId()));
  }

  void set(EndpointRequest.SetGateway request) {
    Network network = request.network();
    Reply<LocalEndpoint> reply = request.reply();
    Refusal outside = ScopeCheck.gateway(host, request.change().apply(GatewayRole.UNUSED));
    if (outside != null) {
      reply.refused(outside);

    } else if (network.kind() != NetworkKind.OVERLAY) {
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "network '%s' is of kind %s and cannot be routed; use an overlay network"
                  .formatted(network.name(), network.kind().text())));
    } else {
      Metadata name =
          new Metadata("gateway-" + host.self().shortForm(), new TreeMap<>(), List.of(), List.of());
      allocator.allocate(
          new EndpointRequest.Allocate(
              Owner.gateway(network.id()),
              request.id(),
              network.name(),
              EndpointRequest.Families.ALL,
              null,
              name,
              Reply.of(held -> change(held, request.change(), reply), reply::refused)));
    }
  }

  void use(EndpointRequest.UseGateway request) {
    LocalEndpoint before = table.of(request.owner());
    if (before == null) {
      request
          .reply()
          .refused(
              new Refusal(
                  Refusal.Kind.NOT_FOUND, "the endpoint was released; start the container again"));
      return;
    }
    EndpointOptions old = before.options();
    LocalEndpoint after =
        before.with(
            new EndpointOptions(
                old.dns(),
                true,
                old.allowedAddresses(),
                request.ports(),
                request.ipv4Only(),
                request.nat(),
                old.failedChecks(),
                old.drained()));
    if (after.equals(before) || after.netns().isEmpty()) {
      table.put(after); // the join that follows saves it
      request.reply().done(after);
    } else if (table.commit(after, request.reply())) {
      if (after.stage().isPublished()) {
        host.publish(after.record());
        plans.begin(after, request.reply());
      } else {
        request.reply().done(after);
      }
    }
  }

  private void change(
      LocalEndpoint before, UnaryOperator<GatewayRole> change, Reply<LocalEndpoint> reply) {
    GatewayRole old = Objects.requireNonNullElse(before.record().gateway(), GatewayRole.UNUSED);
    GatewayRole role = change.apply(old);
    if (role.routes().size() > GatewayRole.MAX_ROUTES) {
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "a host advertises at most %d subnets into a network; combine or withdraw some"
                  .formatted(GatewayRole.MAX_ROUTES)));
      return;
    }
    if (role.mixesMasquerade()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.INVALID,
              "overlapping subnets must agree on --no-masquerade; withdraw or change the other one"));
      return;
    }
    // Which subnets are reachable is observed again after a restart, so failover needs no disk.
    boolean reconfigured = !role.reaching(List.of()).equals(old.reaching(List.of()));
    if (reconfigured && !table.commit(before.with(before.record().withRole(role)), reply)) {
      return;
    }
    LocalEndpoint after = store(before, role);
    sweepLater();
    if (after.equals(before) && plans.isWaiting(after)) {
      plans.begin(after, reply); // the first request may still fail, and remove the gateway
    } else if (after.equals(before) || !after.stage().isPublished()) {
      reply.done(after);
    } else {
      plans.begin(
          after,
          Reply.of(
              reply::done,
              refusal -> {
                if (after.equals(table.of(after.owner()))) {
                  store(after, old);
                }
                reply.refused(refusal);
              }));
    }
  }

  private LocalEndpoint store(LocalEndpoint before, GatewayRole role) {
    LocalEndpoint after = before.with(before.record().withRole(role));
    if (role.equals(GatewayRole.UNUSED)) {
      networkIds.remove(before.record().networkId());
      lifecycle.release(before, "the gateway was removed meanwhile", table::save, null);
      return after;
    }
    networkIds.add(before.record().networkId());
    LocalEndpoint joined = after.at(Stage.JOINED);
    if (!joined.equals(before)) {
      lifecycle.update(joined);
    }
    return joined;
  }

  void sweepLater() {
    sweepNanos = networkIds.isEmpty() ? Long.MAX_VALUE : host.inMillis(LINGER_MILLIS);
  }

  void registryChanged() {
    if (networkIds.stream().anyMatch(id -> isRemoved(id) || isInternal(id))) {
      sweepNanos = host.now();
    }
  }

  private boolean isRemoved(String networkId) {
    return host.registry().created() && host.registry().networkById(networkId).isEmpty();
  }

  private boolean isInternal(String networkId) {
    return host.registry()
        .networkById(networkId)
        .filter(network -> network.kind() == NetworkKind.INTERNAL)
        .isPresent();
  }

  void runDue() {
    if (sweepNanos > host.now()) {
      return;
    }
    sweepNanos = Long.MAX_VALUE;
    for (String id : List.copyOf(networkIds)) {
      LocalEndpoint gateway = table.of(Owner.gateway(id));
      GatewayRole role = gateway == null ? null : gateway.record().gateway();
      if (gateway == null || role == null) {
        networkIds.remove(id);
        continue;
      }
      List<LocalEndpoint> members =
          table.all().stream().filter(e -> e.record().networkId().equals(id)).toList();
      boolean plugins = members.stream().anyMatch(e -> e.owner().isPlugin());
      boolean docker = members.stream().anyMatch(LocalEndpoint::usesDockerGateway);
      // An internal network loses its gateway even if an endpoint raced with the change.
      store(
          gateway,
          isInternal(id) || (isRemoved(id) && !plugins && !docker)
              ? GatewayRole.UNUSED
              : role.withDefaultRoute(plugins && role.defaultRoute()).withDocker(docker));
    }
  }

  long nextDeadlineNanos() {
    return sweepNanos;
  }
}
