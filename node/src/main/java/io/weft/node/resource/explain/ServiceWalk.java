package io.weft.node.resource.explain;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.StepView;
import io.weft.node.resource.explain.CheckRequest.Kind;
import io.weft.node.resource.policies.PolicyContext;
import io.weft.overlay.policy.Party;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.Rotation;
import io.weft.vxlan.desired.PortRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs the checks from a client to a service: the paths to its backends, then its virtual address.
 *
 * @param backends as this host sees them
 * @param steps receives the results
 */
record ServiceWalk(
    Topology topology,
    PolicyContext policies,
    CheckDispatcher checks,
    Service service,
    List<Backend> backends,
    List<StepView> steps) {
  /**
   * The most backends to probe. Further backends get only the policy check, which needs no request.
   */
  private static final int MAX_PROBED = 8;

  boolean run(String from, String to, PortRange port) {
    PathWalk walk = walk(port);
    List<Target> named = topology.resolve(from);
    List<Target> local = named.stream().filter(t -> topology.isOn(t, service)).toList();
    boolean isHost = named.stream().anyMatch(t -> t.endpoint() == null);
    // As in DNS, a service hides endpoints of its name only within its network.
    if (named.isEmpty() || (local.isEmpty() && !isHost && !topology.meansOnly(to, service))) {
      return walk.run(from, to);
    }
    if (!service.isBalanced()) {
      return topology.resolve(to).isEmpty() ? walk.add(unheld()) : walk.run(from, to);
    }
    if (local.isEmpty() && !isHost) {
      return walk.add(otherNetwork(named.getFirst()));
    }
    List<Target> sources = isHost ? named : local;
    boolean ipv6 =
        Topology.address(to).or(() -> Topology.address(from)).filter(IpAddress::isIpv6).isPresent();
    return walk.resolved(from, sources)
        && sources.stream()
            .limit(MAX_PROBED)
            .allMatch(source -> {
              Target client =
                  walk.alive(source.host())
                      ? walk.onNetwork(source, topology.networkId(service))
                      : null;
              return client != null
                  && balanced(
                      client, ipv6 ? service.addresses().getLast() : service.address(), port);
            });
  }

  private StepView unheld() {
    return new Expectation("service", "an endpoint holds " + service.address())
        .failed(
            "no endpoint holds the address of service " + service.name(),
            "run 'weft attach %s --service %s'".formatted(service.network(), service.name()));
  }

  private StepView otherNetwork(Target client) {
    return new Expectation("network", "both are on one overlay network")
        .failed(
            "different networks: %s is on %s, service %s on %s"
                .formatted(
                    client.name(), topology.networkName(client), service.name(), service.network()),
            "networks are isolated: add %s to %s, or publish the service"
                .formatted(client.name(), service.network()));
  }

  private boolean balanced(Target client, IpAddress address, PortRange requested) {
    var step = new Expectation("service", "service " + service.name() + " has the port");
    List<ServicePort> ports = service.balancing().ports();
    // The address responds to ICMP even without backends, so the first port is tested instead.
    ServicePort port =
        ports.stream()
            .filter(p ->
                requested.protocol() == PortRange.Protocol.ICMP || frontend(p).equals(requested))
            .findFirst()
            .orElse(null);
    if (port == null) {
      return walk(requested)
          .add(
              step.failed(
                  "it has no port " + requested,
                  "use one of %s, or add it with 'weft service update'"
                      .formatted(ports.stream().map(ServiceWalk::frontend).toList())));
    }
    PathWalk front = walk(frontend(port));
    PortRange target = new PortRange(port.protocol(), port.target(), port.target());
    return front.add(
            step.met(
                "%s (%s) forwards %s to %s"
                    .formatted(service.name(), address, frontend(port), target)))
        && reachesBackends(walk(target), client, address.isIpv6())
        && front.check(client, Kind.ROUTE, address)
        && front.probe(List.of(client), address);
  }

  private boolean reachesBackends(PathWalk walk, Target client, boolean ipv6) {
    var step =
        new Expectation("backends", "service " + service.name() + " has a backend in rotation");
    if (backends.isEmpty()) {
      return walk.add(
          step.failed(
              "no endpoint on %s matches %s"
                  .formatted(service.network(), service.balancing().selector()),
              "start one with these labels, or change --select with 'weft service update'"));
    }
    List<Backend> active = Rotation.active(service.balancing(), backends);
    if (active.isEmpty()) {
      return walk.add(
          step.failed(
              "none is in rotation: " + states(),
              "see 'weft service backends %s'; a backend must pass the check '%s', have a weight and not be drained"
                  .formatted(service.name(), service.balancing().health().probe())));
    }
    walk.add(step.met(states()));
    int probed = 0;
    for (Target backend : candidates(client, active)) {
      boolean ok =
          probed++ < MAX_PROBED
              ? walk.alive(backend.host()) && walk.endpoints(client, backend, ipv6)
              : walk.add(walk.policy(client, new Party(backend.address(ipv6), backend.endpoint())));
      if (!ok) {
        return false;
      }
    }
    return true;
  }

  /**
   * The backends that this client's connections may reach. Another host may prefer another region,
   * so all healthy backends count for its clients. A client always reaches itself.
   */
  private List<Target> candidates(Target client, List<Backend> active) {
    Set<String> ids =
        active.stream().map(b -> b.endpoint().id()).collect(Collectors.toCollection(HashSet::new));
    if (!client.host().id().equals(topology.self())) {
      Set<Backend> idle = Set.copyOf(Rotation.withoutShare(service.balancing(), backends));
      backends.stream()
          .filter(b -> b.state() == BackendState.HEALTHY && b.weight() > 0)
          .filter(b -> !idle.contains(b))
          .forEach(b -> ids.add(b.endpoint().id()));
    }
    ids.remove(client.endpointId());
    return topology.targets().stream().filter(t -> ids.contains(t.endpointId())).toList();
  }

  private String states() {
    Map<String, Integer> counts = new TreeMap<>();
    backends.forEach(backend -> counts.merge(backend.state().label(), 1, Integer::sum));
    ServiceSpec spec = service.balancing();
    String split =
        spec.split() == null
            ? ""
            : "; split %s leaves %d without a share"
                .formatted(spec.split(), Rotation.withoutShare(spec, backends).size());
    return counts.entrySet().stream()
            .map(count -> count.getValue() + " " + count.getKey())
            .collect(Collectors.joining(", "))
        + split;
  }

  private static PortRange frontend(ServicePort port) {
    return new PortRange(port.protocol(), port.port(), port.port());
  }

  private PathWalk walk(PortRange port) {
    return new PathWalk(topology, policies, checks, port, steps);
  }
}
