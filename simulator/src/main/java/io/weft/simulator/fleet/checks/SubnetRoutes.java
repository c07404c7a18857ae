package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.Network;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A scenario's advertised subnets, and the check of INV-RTE-1. */
public final class SubnetRoutes {
  private record Subnet(String network, IpPrefix prefix) {}

  /** An advertisement that an agent confirmed while its replica was at {@code index}. */
  private record Confirmed(NodeId identity, long index, EndpointRecord gateway) {}

  private final Fleet fleet;
  private final RaftTruth truth;
  private final RoundTrips trips;
  private final Map<Subnet, Map<FleetHost, Confirmed>> advertised = new LinkedHashMap<>();

  SubnetRoutes(Fleet fleet, RaftTruth truth, RoundTrips trips) {
    this.fleet = fleet;
    this.truth = truth;
    this.trips = trips;
  }

  /** Advertises a subnet, or withdraws it if there is no metric. */
  public void change(FleetHost host, String name, String cidr, OptionalInt metric, Runnable done) {
    HostCore core = host.core();
    Network network = core == null ? null : core.registry().network(name).orElse(null);
    if (core == null || network == null) {
      return;
    }
    IpPrefix prefix = IpPrefix.parseSubnet(cidr);
    var advertisers =
        advertised.computeIfAbsent(new Subnet(name, prefix), _ -> new LinkedHashMap<>());
    UnaryOperator<GatewayRole> change =
        role -> {
          advertisers.remove(host);
          List<GatewayRole.Advertisement> routes = new ArrayList<>(role.routes());
          routes.removeIf(route -> route.subnet().equals(prefix));
          metric.ifPresent(m ->
              routes.add(new GatewayRole.Advertisement(prefix, m, true, host.wallMillis(), true)));
          return role.withRoutes(routes);
        };
    Consumer<LocalEndpoint> confirmed =
        gateway -> {
          advertisers.compute(
              host,
              (_, _) ->
                  metric.isEmpty()
                      ? null
                      : new Confirmed(host.identity(), core.registryIndex(), gateway.record()));
          done.run();
        };
    host.ask(
        new HostInput.EndpointStep(
            new EndpointRequest.SetGateway(
                fleet.nextEndpointId(),
                network,
                change,
                Reply.of(confirmed, refusal -> fleet.monitor().refused(host.number, refusal)))));
  }

  void check(Viewpoint view, Consumer<Lapse> lapses) {
    advertised.forEach((subnet, advertisers) -> {
      List<Integer> usable =
          advertisers.entrySet().stream()
              .filter(e -> view.hosts().contains(e.getKey()) && stands(e.getKey(), e.getValue()))
              .map(e -> e.getKey().number)
              .toList();
      if (isRouted(view, subnet, usable, lapses) && usable.size() < advertisers.size()) {
        fleet.findings().mark("route-outlived-advertiser");
      }
    });
  }

  /** A declared route needs a quorum, from which its host learns of it and leases an address. */
  void checkDeclared(Viewpoint view, RequestedSettings requested, Consumer<Lapse> lapses) {
    for (DeclaredRoute route : requested.routes()) {
      List<Integer> usable =
          view.hosts().stream()
              .filter(host -> host.spec.name().equals(route.host()))
              .map(host -> host.number)
              .toList();
      if (!usable.isEmpty()
          && view.client(route.network()).isPresent()
          && view.hasQuorumFor("INV-RTE-1")
          && isRouted(view, new Subnet(route.network(), route.subnet()), usable, lapses)) {
        fleet.findings().mark("declared-route-used");
      }
    }
  }

  /** Traces a subnet if the host has a client and an advertiser, and reports a missing route. */
  private boolean isRouted(
      Viewpoint view, Subnet subnet, List<Integer> usable, Consumer<Lapse> lapses) {
    Container client = view.client(subnet.network()).orElse(null);
    if (client == null || usable.isEmpty()) {
      return false;
    }
    fleet.findings().exercised("INV-RTE-1");
    InetAddress via = client.port.nextHop(subnet.prefix());
    if (via != null && forwards(client, via, subnet.prefix())) {
      return true;
    }
    String cause =
        via == null ? "has no route" : "does not respond through " + via.getHostAddress();
    lapses.accept(
        new Lapse(
            "INV-RTE-1",
            view.host(),
            List.of(subnet, usable),
            "subnet %s %s, although the reachable hosts %s advertise it"
                .formatted(subnet.prefix(), cause, usable)));
    return false;
  }

  private boolean forwards(Container client, InetAddress via, IpPrefix subnet) {
    return trips
        .router(client, IpAddress.of(via))
        .map(host -> host.kernel().gateway(client.vni))
        .filter(gateway -> gateway.lans().stream().anyMatch(lan -> lan.subnet().equals(subnet)))
        .isPresent();
  }

  /**
   * Whether a route should still be advertised. An advertisement ends with its network, its host's
   * membership or its host's endpoint file.
   */
  private boolean stands(FleetHost host, Confirmed route) {
    return host.identity().equals(route.identity())
        && !truth.isOverruled(route.identity(), route.index())
        && truth.view().networkById(route.gateway().networkId()).isPresent()
        && fleet.scenario().faults().stream().noneMatch(fault -> erasesEndpoints(fault, host));
  }

  private boolean erasesEndpoints(FaultSpec fault, FleetHost host) {
    boolean erases =
        fault.kind() == FaultKind.RESTORE
            || fault.kind() == FaultKind.LEAVE
            || (fault.effect() instanceof Effect.CorruptFile corrupt
                && corrupt.file().equals("endpoints"));
    return erases
        && FleetHost.millis(fault.atMillis()) <= fleet.world().nowNanos()
        && fault.hosts().stream().anyMatch(h -> h == host.number || h == FaultSpec.LEADER);
  }
}
