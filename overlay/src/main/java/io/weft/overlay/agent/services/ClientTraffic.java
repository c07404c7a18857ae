package io.weft.overlay.agent.services;

import io.weft.linux.ip.IpPort;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.service.Selections.Selection;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.ServiceTraffic;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tracks the service traffic of this host's clients: open connections, and backends that refuse
 * them.
 */
final class ClientTraffic {
  private record Key(String service, String endpointId) {}

  private final HostContext context;
  private final Map<Key, Long> ejectedUntil = new LinkedHashMap<>();
  private Map<Key, Integer> refusals = Map.of();
  private ServiceTraffic previous = ServiceTraffic.NONE;
  private ServiceTraffic latest = ServiceTraffic.NONE;

  ClientTraffic(HostContext context) {
    this.context = context;
  }

  void update(ServiceTraffic sample, Collection<Selection> selections) {
    previous = latest;
    latest = sample;
    Map<Key, Integer> before = refusals;
    refusals = new LinkedHashMap<>();
    for (Selection selection : selections) {
      if (selection.service().balancing().health().probe() instanceof Probe.None) {
        selection
            .endpoints()
            .forEach(placed -> countRefusals(selection.service(), placed.endpoint(), before));
      }
    }
  }

  private void countRefusals(Service service, EndpointRecord endpoint, Map<Key, Integer> before) {
    Key key = new Key(service.name(), endpoint.id());
    if (ejectedUntil.containsKey(key)
        || targets(service, endpoint).anyMatch(latest.accepting()::contains)) {
      return;
    }
    HealthCheck health = service.balancing().health();
    int count = before.getOrDefault(key, 0) + sum(latest.refused(), service, endpoint);
    if (count >= health.maxFails()) {
      ejectedUntil.put(key, context.inMillis(health.ejectMillis()));
      context.event(
          "backend-ejected",
          endpoint.name(),
          "it refused %d connections to service %s in a row".formatted(count, service.name()));
    } else if (count > 0) {
      refusals.put(key, count);
    }
  }

  boolean isEjected(Service service, EndpointRecord endpoint) {
    return ejectedUntil.containsKey(new Key(service.name(), endpoint.id()));
  }

  int connections(Service service, EndpointRecord endpoint) {
    return counts(service) ? sum(latest.open(), service, endpoint) : 0;
  }

  /** Whether no backend gained a connection between the last two samples. */
  boolean isSteady(Selection selection) {
    Service service = selection.service();
    return !counts(service)
        || selection.endpoints().stream()
            .map(PlacedEndpoint::endpoint)
            .allMatch(e -> connections(service, e) <= sum(previous.open(), service, e));
  }

  /** Ends the ejections that are due, and returns whether there were any. */
  boolean expire() {
    return !ejectedUntil.isEmpty()
        && ejectedUntil.values().removeIf(nanos -> nanos <= context.now());
  }

  long nextDeadlineNanos() {
    return ejectedUntil.isEmpty() ? Long.MAX_VALUE : Collections.min(ejectedUntil.values());
  }

  private static boolean counts(Service service) {
    return service.balancing().algorithm() == Frontend.Algorithm.LEAST_CONNECTIONS;
  }

  private static int sum(Map<IpPort, Integer> counts, Service service, EndpointRecord endpoint) {
    return targets(service, endpoint).mapToInt(target -> counts.getOrDefault(target, 0)).sum();
  }

  private static Stream<IpPort> targets(Service service, EndpointRecord endpoint) {
    return service.balancing().ports().stream()
        .map(ServicePort::target)
        .distinct()
        .flatMap(port -> endpoint.ips().stream().map(ip -> new IpPort(ip, port)));
  }
}
