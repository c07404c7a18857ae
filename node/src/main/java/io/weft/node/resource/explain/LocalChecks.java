package io.weft.node.resource.explain;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.control.CoreClient;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.PortRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Runs a {@link CheckRequest} on this host. */
final class LocalChecks {
  private final CoreClient calls;
  private final TunnelChecks tunnels;

  LocalChecks(CoreClient calls, TunnelHealthMonitor tunnelHealth) {
    this.calls = calls;
    tunnels = new TunnelChecks(calls, tunnelHealth);
  }

  CheckResponse run(CheckRequest request, boolean fromPeer) {
    List<LocalEndpoint> endpoints = calls.endpoints(EndpointQueries::localEndpoints);
    if (request.kind() == CheckRequest.Kind.EXPOSED) {
      String id =
          endpoints.stream()
              .filter(e ->
                  e.owner().runtime() == Owner.Kind.HOST
                      && e.record().networkId().equals(request.target()))
              .map(e -> e.record().id())
              .findFirst()
              .orElse("");
      return new CheckResponse(List.of(), List.of(), id);
    }
    LocalEndpoint endpoint =
        endpoints.stream()
            .filter(e -> e.record().id().equals(request.endpoint()))
            .findFirst()
            .orElse(null);
    if (endpoint == null
        ? !request.endpoint().isEmpty()
        : endpoint.netns().isEmpty() || !Files.exists(Path.of(endpoint.netns()))) {
      return CheckResponse.of(
          new Expectation("interface", "the endpoint's namespace exists")
              .failed(
                  "the endpoint or its namespace is gone",
                  "restart the container, or attach it again"));
    }
    Target self = new Target(calls.self(), endpoint == null ? null : endpoint.record());
    try (NetworkNamespace namespace =
        endpoint == null
            ? NetworkNamespace.current()
            : NetworkNamespace.open(Path.of(endpoint.netns()))) {
      return runIn(namespace, self, request, fromPeer);
    }
  }

  private CheckResponse runIn(
      NetworkNamespace namespace, Target self, CheckRequest request, boolean fromPeer) {
    Topology topology = calls.policies(Topology::of);
    Optional<Network> network = topology.network(self);
    if (request.kind() == CheckRequest.Kind.TUNNEL) {
      return CheckResponse.of(
          tunnels.run(request.target(), network.map(Network::mtu).orElse(Integer.MAX_VALUE)));
    }
    if (request.kind() == CheckRequest.Kind.LOOKUP && !fromPeer) {
      return namespace.call(() -> DnsProbe.lookUp(request.target(), topology));
    }
    IpAddress address = IpAddress.parse(request.target());
    Target other = topology.holder(self.networkId(), address).orElse(null);
    // A peer must not use this host to scan anything outside the cluster.
    if (other == null
        && ((fromPeer && !topology.isServiceOf(self, address))
            || request.kind() == CheckRequest.Kind.ENTRIES)) {
      return CheckResponse.of(
          new Expectation("gossip", "this host knows who has " + address)
              .failed(
                  "it has no record of " + address,
                  "try again; if this persists, check 'weft peers' on that host"));
    }
    PortRange port = PortRange.parse(request.port());
    Network overlay = network.filter(n -> Topology.contains(n, address)).orElse(null);
    SocketChecks sockets = new SocketChecks(self.name(), address, port);
    return switch (request.kind()) {
      case INTERFACE ->
          CheckResponse.of(List.of(KernelChecks.iface(namespace, record(self), address)));
      case ENTRIES ->
          CheckResponse.of(KernelChecks.entries(record(Objects.requireNonNull(other)), address));
      case ROUTE -> CheckResponse.of(namespace.call(() -> sockets.route(overlay)));
      case FORWARDING ->
          overlay != null
              ? CheckResponse.of()
              : CheckResponse.of(KernelChecks.forwarding(namespace, record(self), address));
      case LISTENER -> CheckResponse.of(namespace.call(sockets::listener));
      case PROBE -> CheckResponse.of(namespace.call(sockets::probe));
      case FIREWALL -> {
        List<DropRule> rules =
            new ArrayList<>(
                namespace.call(() ->
                    Firewall.dropRules(self.name(), address.isIpv6(), Set.of("input", "output"))));
        if (self.endpoint() != null) {
          String hook = overlay == null && KernelChecks.isOwn(address) ? "input" : "forward";
          rules.addAll(Firewall.dropRules(self.host().name(), address.isIpv6(), Set.of(hook)));
        }
        yield new CheckResponse(List.of(), rules, "");
      }
      case EXPOSED, TUNNEL, LOOKUP ->
          throw new IllegalStateException(request.kind() + " takes no address");
    };
  }

  private static EndpointRecord record(Target target) {
    return Objects.requireNonNull(target.endpoint(), "this check needs an endpoint");
  }
}
