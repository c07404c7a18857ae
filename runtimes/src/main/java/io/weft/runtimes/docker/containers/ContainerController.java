package io.weft.runtimes.docker.containers;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.runtime.DroppedAliases;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.service.BackendState;
import io.weft.runtimes.docker.agent.ControlPlane;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives this host's endpoints the metadata of their containers. */
public final class ContainerController {
  private final ControlPlane control;

  private final Containers containers;
  private final Sandboxes sandboxes;

  private final Map<Owner, String> failing = new ConcurrentHashMap<>();
  private final DroppedAliases aliases = new DroppedAliases();

  /**
   * The inputs of each joined container's record. A pass skips a container whose inputs are
   * unchanged.
   */
  private final Map<Owner, Source> published = new HashMap<>();

  private long policyRevision;
  private List<LabelUse> uses = List.of();

  private record Source(
      LocalEndpoint endpoint,
      Containers.@Nullable Description description,
      MetadataBudget.Share labelBudget) {}

  public ContainerController(ControlPlane control, Containers containers, Sandboxes sandboxes) {
    this.control = control;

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
  public boolean reconcile(ContainerTable table, Map<String, BackendState> states) {
    Set<Owner> gone =
        new HashSet<>(containers.owners()); // read first, so that no new endpoint counts
    List<LocalEndpoint> local = control.ownedBy(Owner.Kind.DOCKER);
    local.forEach(endpoint -> gone.remove(endpoint.owner()));
    Stream.of(containers.owners(), failing.keySet(), published.keySet())
        .forEach(owners -> owners.removeAll(gone));
    MetadataBudget.Share labelBudget = control.endpoints(LifecycleView::labelBudget);
    Map<String, Container> byEndpoint = table.byEndpoint();
    boolean settled = true;
    for (LocalEndpoint endpoint : local) {
      Owner owner = endpoint.owner();
      Container container = byEndpoint.get(owner.id());
      if (container != null) {
        containers.describe(
            owner, container, states.getOrDefault(owner.id(), BackendState.STARTING));
        Source source = new Source(endpoint, containers.cached(owner), labelBudget);
        boolean current = endpoint.stage() == Stage.JOINED && !failing.containsKey(owner);
        settled &=
            (source.equals(published.put(owner, source)) && current)
                || advance(owner, container.name());
      }
    }
    return settled;
  }

  /** Reports dropped aliases, and the first endpoint failure. Thread-safe. */
  public void problems(Consumer<Problem> report) {
    aliases.problems(containers.owners()::contains, report);
    failing.values().stream()
        .sorted()
        .findFirst()
        .ifPresent(cause ->
            report.accept(
                Problem.warn(
                    "docker-endpoint-failed",
                    "cannot apply the labels or policy of container " + cause,
                    "remove the cause; a container whose policies depend on it stays disconnected until then")));
  }

  private boolean advance(Owner owner, String name) {
    try {
      LocalEndpoint endpoint = sandboxes.advance(owner, "");
      failing.remove(owner);
      Containers.Description full = containers.cached(owner);
      if (full != null) {
        aliases.update(owner, full.metadata());
      }
      return endpoint.stage() == Stage.JOINED;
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
