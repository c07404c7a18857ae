package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.labels.UnattachedContainers;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.labels.DiscoveryLabels;
import io.weft.overlay.records.LabelGroup;
import io.weft.runtimes.docker.agent.Absences;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Tells discovery what an endpoint's own labels do not: its container's health, the containers that
 * share its namespace, and those without an endpoint. {@link SharedNamespaces} uses the same
 * listing.
 */
public final class DiscoveredContainers {
  private static final long UNUSED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final String SHARED = "container:";
  private static final String STARTING = "starting";

  private final ControlPlane control;
  private final Engine engine;
  private final SharedNamespaces shared;

  /** The labels to add, by Docker's endpoint ID. */
  private volatile Map<String, Map<String, String>> added = Map.of();

  /**
   * Delays reports of containers without an endpoint. A container that stops loses its endpoints
   * just before it is listed as stopped.
   */
  private final Absences<String> absences = new Absences<>(Duration.ofSeconds(1));

  private final AtomicBoolean due = new AtomicBoolean();
  private boolean used = true;
  private boolean reported;
  private long listedNanos;

  public DiscoveredContainers(ControlPlane control, Engine engine) {
    this.control = control;
    this.engine = engine;
    shared = new SharedNamespaces(control);
  }

  /** Adds the discovery labels to a container's description. Thread-safe. */
  Containers.Description annotate(Owner owner, Containers.Description plain) {
    Metadata metadata = plain.metadata();
    Map<String, String> listed = added.get(owner.id());
    if (listed == null && !DiscoveryLabels.optsIn(LabelGroup.TRAEFIK, metadata.labels())) {
      return plain;
    }
    if (listed == null) {
      due.set(true);
    }
    SortedMap<String, String> labels = new TreeMap<>(metadata.labels());
    labels.putAll(listed == null ? Map.of(DiscoveryLabels.STATE, STARTING) : listed);
    return new Containers.Description(
        plain.containerId(),
        new Metadata(metadata.name(), labels, metadata.aliases(), metadata.ports()),
        plain.complete() && listed != null);
  }

  /** Takes a line of the engine's event stream, or an empty object for a new one. Thread-safe. */
  public void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    Map<String, String> labels = new HashMap<>();
    event.at("/Actor/Attributes").forEachEntry((key, value) -> labels.put(key, value.asText()));
    if (shared.isAffectedBy(event)
        || event.isEmpty()
        || DiscoveryLabels.TOOLS.stream().anyMatch(tool -> DiscoveryLabels.optsIn(tool, labels))) {
      due.set(true);
    }
  }

  /**
   * Runs one pass and returns whether everything has settled. A host without discovery labels lists
   * its containers only to catch lost events.
   */
  boolean reconcile() throws IOException {
    if (due.getAndSet(false)) {
      used = true;
    }
    if (!used && System.nanoTime() - listedNanos < UNUSED_INTERVAL_NANOS) {
      shared.check();
      return true;
    }
    listedNanos = System.nanoTime();
    List<JsonNode> all = engine.all().valueStream().toList();
    shared.listed(
        all.stream()
            .filter(c -> hasProcess(c) && carrier(c).isPresent())
            .map(c -> guest(c, namespaceOwner(c, all)))
            .toList());
    shared.check();
    List<JsonNode> labelled =
        all.stream()
            .filter(c -> DiscoveryLabels.TOOLS.stream().anyMatch(tool -> optsIn(tool, c)))
            .toList();
    boolean settled = (!used && labelled.isEmpty()) || publish(labelled, all);
    used = !labelled.isEmpty();
    return settled;
  }

  /** The labels that a shared namespace makes ineffective. Thread-safe. */
  public Optional<Problem> problem() {
    return shared.problem();
  }

  private static SharedNamespaces.Guest guest(JsonNode container, JsonNode owner) {
    return new SharedNamespaces.Guest(
        name(container), Containers.labels(container), name(owner), owner);
  }

  private boolean publish(List<JsonNode> labelled, List<JsonNode> all) {
    Set<String> attached =
        control.ownedBy(Owner.Kind.DOCKER).stream()
            .map(e -> e.owner().id())
            .collect(Collectors.toSet());
    Map<String, Map<String, String>> next = new HashMap<>();
    List<JsonNode> unattached = new ArrayList<>();
    for (JsonNode container : labelled) {
      List<String> endpoints = hasProcess(container) ? endpoints(container, all) : List.of();
      Map<String, String> labels = additions(container);
      endpoints.forEach(id -> next.computeIfAbsent(id, _ -> new TreeMap<>()).putAll(labels));
      if (Collections.disjoint(attached, endpoints)) {
        unattached.add(container);
      }
    }
    added = next;
    List<String> overdue =
        absences.overdue(unattached.stream().map(DiscoveredContainers::name).toList());
    if (!reported && overdue.isEmpty() && !unattached.isEmpty()) {
      return false; // an empty first report would withdraw the previous run's, which may still hold
    }
    reported = true;
    for (LabelGroup tool : DiscoveryLabels.TOOLS) {
      List<String> names =
          unattached.stream()
              .filter(c -> optsIn(tool, c))
              .map(DiscoveredContainers::name)
              .filter(overdue::contains)
              .sorted()
              .toList();
      var _ = control.ask(_ -> new UnattachedContainers.Listed(tool, names));
    }
    return overdue.size() == unattached.size();
  }

  private static boolean optsIn(LabelGroup tool, JsonNode container) {
    Map<String, String> labels = Containers.labels(container);
    return DiscoveryLabels.optsIn(tool, labels)
        && (hasProcess(container)
            || (tool == LabelGroup.TRAEFIK
                && DiscoveryLabels.isOn(labels, "traefik.docker.allownonrunning")));
  }

  private static Map<String, String> additions(JsonNode container) {
    SortedMap<String, String> labels = new TreeMap<>();
    if (optsIn(LabelGroup.TRAEFIK, container)) {
      switch (ContainerStatus.of(container)) {
        case PAUSED -> labels.put(DiscoveryLabels.STATE, DiscoveryLabels.PAUSED);
        case UNHEALTHY -> labels.put(DiscoveryLabels.STATE, "unhealthy");
        case STARTING -> labels.put(DiscoveryLabels.STATE, STARTING);
        case STOPPED, READY -> {}
      }
    }
    if (carrier(container).isEmpty()) {
      return labels;
    }
    labels.putAll(Containers.labels(container));
    return DiscoveryLabels.ofSidecar(name(container), labels);
  }

  private static List<String> endpoints(JsonNode container, List<JsonNode> all) {
    return namespaceOwner(container, all)
        .at("/NetworkSettings/Networks")
        .findValuesAsText("EndpointID");
  }

  private static JsonNode namespaceOwner(JsonNode container, List<JsonNode> all) {
    JsonNode owner = container;
    for (int depth = 0; depth < all.size() && carrier(owner).isPresent(); depth++) {
      String carrier = carrier(owner).orElseThrow();
      owner =
          all.stream()
              .filter(c -> c.path("Id").asText().equals(carrier) || name(c).equals(carrier))
              .findFirst()
              .orElse(Engine.JSON.missingNode());
    }
    return owner;
  }

  /** The container whose network namespace this one uses. */
  private static Optional<String> carrier(JsonNode container) {
    return Optional.of(container.at("/HostConfig/NetworkMode").asText())
        .filter(mode -> mode.startsWith(SHARED))
        .map(mode -> mode.substring(SHARED.length()));
  }

  private static boolean hasProcess(JsonNode container) {
    return ContainerStatus.of(container) != ContainerStatus.STOPPED;
  }

  /** The container's own name, ignoring the /PARENT/ALIAS names that links add. */
  private static String name(JsonNode container) {
    return container
        .path("Names")
        .valueStream()
        .map(JsonNode::asText)
        .filter(name -> name.lastIndexOf('/') == 0)
        .findFirst()
        .orElse("/")
        .substring(1);
  }
}
