package io.weft.runtimes.docker.containers;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.runtimes.docker.agent.Absences;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.engine.SandboxPaths;
import io.weft.runtimes.docker.networks.Bindings;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Releases the endpoints that the engine dropped without a call, as while the agent was down. That
 * needs the engine's confirmation, since containers can outlive it.
 */
public final class Orphans {
  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;

  /**
   * The endpoints that the engine does not list. It lists one only some time after requesting its
   * address.
   */
  private final Absences<Owner> unlisted = new Absences<>(Duration.ofSeconds(20));

  private volatile boolean sandboxesHidden;

  public Orphans(ControlPlane control, Engine engine, Bindings bindings) {
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
  }

  /**
   * Runs one pass and returns whether everything has settled. It asks the engine only about what
   * the table does not explain.
   */
  public boolean reconcile(ContainerTable table) throws IOException {
    // Read before querying the engine, so that an unlisted endpoint predates the listing.
    List<LocalEndpoint> all =
        control.read(EndpointQueries::allocations).stream()
            .filter(e -> e.owner().isEngine())
            .toList();
    Set<String> endpoints =
        new HashSet<>(table.complete() ? table.byEndpoint().keySet() : Set.of());
    List<LocalEndpoint> local =
        all.stream().filter(e -> !endpoints.contains(e.owner().id())).toList();
    Set<InetAddress> addresses = new HashSet<>();
    for (JsonNode listed : listed(local)) {
      endpoints.add(listed.path("EndpointID").asString(""));
      Stream.of("IPv4Address", "IPv6Address")
          .map(key -> listed.path(key).asString(""))
          .filter(text -> !text.isEmpty())
          .forEach(text -> addresses.add(Pool.address(text).toInetAddress()));
    }
    List<Owner> missing = new ArrayList<>();
    for (LocalEndpoint endpoint :
        local.stream().filter(e -> !endpoints.contains(e.owner().id())).toList()) {
      if (endpoint.stage().isPublished()
          && control.read(EndpointQueries::localEndpoints).contains(endpoint)) {
        control.release(endpoint.owner(), true);
      } else if (endpoint.owner().runtime() == Owner.Kind.DOCKER
          || !addresses.containsAll(endpoint.record().ips())) {
        missing.add(endpoint.owner());
      }
    }
    unlisted.overdue(missing).forEach(owner -> control.release(owner, true));
    sandboxesHidden = areHidden(all);
    return missing.isEmpty();
  }

  /** Whether the agent sees neither its containers' namespaces nor dockerd, which leads to them. */
  private boolean areHidden(List<LocalEndpoint> local) {
    List<String> paths =
        local.stream().filter(e -> e.stage() == Stage.JOINED).map(LocalEndpoint::netns).toList();
    return !paths.isEmpty()
        && paths.stream().noneMatch(SandboxPaths::isNamespace)
        && !engine.isVisible();
  }

  /** The engine's endpoints on the networks that have these addresses. */
  private List<JsonNode> listed(List<LocalEndpoint> local) throws IOException {
    List<IpAddress> ips =
        local.stream().map(e -> IpAddress.of(e.record().ips().getFirst())).toList();
    List<JsonNode> listed = new ArrayList<>();
    for (EngineNetwork network : ips.isEmpty() ? List.<EngineNetwork>of() : engine.networks()) {
      Bindings.Binding binding = bindings.all().get(network.id());
      if ((binding != null && !binding.placeholders().isEmpty())
          || (network.usesWeftIpam()
              && network.subnets().stream()
                  .anyMatch(subnet -> ips.stream().anyMatch(subnet::contains)))) {
        listed.addAll(engine.endpoints(network.id(), Engine.TIMEOUT_MILLIS));
      }
    }
    return listed;
  }

  /** Reports a hidden engine. Thread-safe. */
  public Optional<Problem> problem() {
    return Optional.of(
            Problem.warn(
                "docker-engine-hidden",
                "the agent sees neither dockerd's process nor its containers' network namespaces, so containers get no Weft names",
                "run the agent in dockerd's PID namespace (in a container: --pid host), with CAP_SYS_PTRACE"))
        .filter(_ -> sandboxesHidden);
  }
}
