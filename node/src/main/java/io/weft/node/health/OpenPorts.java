package io.weft.node.health;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.policy.ContainerPorts;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reports this host's published ports that are open although a policy isolates their container. */
final class OpenPorts {
  private OpenPorts() {}

  static Optional<Problem> find(PolicyQueries core) {
    if (core.policies().size() == 0) {
      return Optional.empty();
    }
    List<EndpointRecord> publishing =
        core.localEndpoints().stream()
            .map(LocalEndpoint::record)
            .filter(endpoint -> PublishedPort.anyIn(endpoint.labels()))
            .sorted(Comparator.comparing(EndpointRecord::name))
            .toList();
    var networks = core.registry().networks();
    List<ContainerPorts.Exposure> found =
        publishing.stream()
            .map(endpoint -> new ContainerPorts(endpoint, publishing, networks, core.policies()))
            .flatMap(ports -> ports.exposure().stream())
            .toList();
    String more = found.size() > 1 ? " (and " + (found.size() - 1) + " more)" : "";
    return found.stream()
        .findFirst()
        .map(
            first ->
                Problem.warn(
                    "published-port-open",
                    first.message() + more,
                    first.remedy() + "; see 'weft help guides/published-ports'"));
  }
}
