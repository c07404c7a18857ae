package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.registry.RegistryView;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reconciles this host's endpoints with the engine's: completes their metadata, and releases those
 * that the engine dropped while the agent was down. A release needs the engine's confirmation,
 * since containers can outlive it.
 */
public final class ContainerController {
  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;
  private final Containers containers;
  private final Sandboxes sandboxes;

  /**
   * The endpoints that the engine does not list. It lists one only some time after requesting its
   * address.
   */
  private final Absences<Owner> unlisted = new Absences<>(Duration.ofSeconds(20));

  private final Map<Owner, String> failing = new ConcurrentHashMap<>();

  /**
   * The inputs of each joined container's record. A pass skips a container whose inputs are
   * unchanged.
   */
  private final Map<Owner, Source> published = new HashMap<>();

  private volatile boolean sandboxesHidden;
  private long policyRevision;
  private List<LabelUse> uses = List.of();

  private record Source(
      LocalEndpoint endpoint,
      Containers.Description description,
      MetadataBudget.Share labelBudget) {}

  public ContainerController(
      ControlPlane control,
      Engine engine,
      Bindings bindings,
      Containers containers,
      Sandboxes sandboxes) {
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
    this.containers = containers;
    this.sandboxes = sandboxes;
  }

  /**
   * Publishes the labels that new policies, services and identities match. Needs no engine, which
   * may be down.
   */
  public void followSelectors() {
    long revision = control.registry(RegistryView::policyRevision);
    List<LabelUse> current = control.read(ServiceQueries::labelUses);
    if (revision != policyRevision || !current.equals(uses)) {
      uses = current;
      policyRevision = revision;
      control.ownedBy(Owner.Kind.DOCKER).forEach(e -> advance(e.owner(), e.record().name()));
    }
  }

  /** Runs one pass and returns whether everything has settled. */
  public boolean reconcile() throws IOException {
    Set<Owner> stale = new HashSet<>(containers.owners());
    // Read before querying the engine, so that an unlisted endpoint predates the listing.
    List<LocalEndpoint> local =
        control.read(EndpointQueries::allocations).stream()
            .filter(e -> e.owner().isEngine())
            .toList();
    local.forEach(e -> stale.remove(e.owner()));
    containers.owners().removeAll(stale);
    failing.keySet().removeIf(owner -> local.stream().noneMatch(e -> e.owner().equals(owner)));
    published.keySet().removeAll(stale);
    MetadataBudget.Share labelBudget = control.endpoints(LifecycleView::labelBudget);

    Map<String, String> names = new HashMap<>();
    Set<InetAddress> addresses = new HashSet<>();
    for (JsonNode listed : listed(local)) {
      names.put(listed.path("EndpointID").asText(), listed.path("Name").asText());
      Stream.of("IPv4Address", "IPv6Address")
          .map(key -> listed.path(key).asText(""))
          .filter(text -> !text.isEmpty())
          .forEach(text -> addresses.add(Pool.address(text).toInetAddress()));
    }
    boolean settled = containers.update();
    List<Owner> missing = new ArrayList<>();
    for (LocalEndpoint endpoint : local) {
      Owner owner = endpoint.owner();
      String name = names.get(owner.id());
      if (name != null) {
        settled &= refresh(endpoint, name, labelBudget);
      } else if (endpoint.stage().isPublished()
          && control.read(EndpointQueries::localEndpoints).contains(endpoint)) {
        control.release(owner, true);
      } else if (owner.runtime() == Owner.Kind.DOCKER
          || !addresses.containsAll(endpoint.record().ips())) {
        missing.add(owner);
      }
    }
    unlisted.overdue(missing).forEach(owner -> control.release(owner, true));
    sandboxesHidden = areHidden(local);
    return settled && missing.isEmpty();
  }

  /** Whether the agent sees neither its containers' namespaces nor dockerd, which leads to them. */
  private boolean areHidden(List<LocalEndpoint> local) {
    List<String> paths =
        local.stream().filter(e -> e.stage() == Stage.JOINED).map(LocalEndpoint::netns).toList();
    return !paths.isEmpty()
        && paths.stream().noneMatch(SandboxPaths::isNamespace)
        && !engine.isVisible();
  }

  /** The engine's endpoints on the networks where this host has addresses. */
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

  private boolean refresh(LocalEndpoint endpoint, String name, MetadataBudget.Share labelBudget) {
    Owner owner = endpoint.owner();
    try {
      Containers.Description described = containers.describe(owner, name);
      if (described == null || !described.complete()) {
        advance(owner, name);
        return false;
      }
      Source source = new Source(endpoint, described, labelBudget);
      boolean current = endpoint.stage() == Stage.JOINED && !failing.containsKey(owner);
      return (source.equals(published.put(owner, source)) && current) || advance(owner, name);
    } catch (IOException | ApiException _) {
      return false; // one stuck container must not hold up the others
    }
  }

  /** Reports a hidden engine, and the first endpoint failure. Thread-safe. */
  public void problems(Consumer<Problem> report) {
    if (sandboxesHidden) {
      report.accept(
          Problem.warn(
              "docker-engine-hidden",
              "the agent sees neither dockerd's process nor its containers' network namespaces, so containers get no Weft names",
              "run the agent in dockerd's PID namespace (in a container: --pid host), with CAP_SYS_PTRACE"));
    }
    failing.values().stream()
        .sorted()
        .findFirst()
        .ifPresent(
            cause ->
                report.accept(
                    Problem.warn(
                        "docker-endpoint-failed",
                        "cannot apply the labels or policy of container " + cause,
                        "remove the cause; a container whose policies depend on it stays disconnected until then")));
  }

  private boolean advance(Owner owner, String name) {
    try {
      boolean joined = sandboxes.advance(owner, "").stage() == Stage.JOINED;
      failing.remove(owner);
      return joined;
    } catch (ApiException | IllegalStateException e) {
      boolean released =
          e instanceof ApiException refusal && refusal.kind() == ErrorKind.NOT_FOUND_OR_FALSE;
      if (!released && failing.put(owner, name + ": " + e.getMessage()) == null) {
        control.event("docker-endpoint-failed", name, String.valueOf(e.getMessage()));
      }
      return false;
    }
  }
}
