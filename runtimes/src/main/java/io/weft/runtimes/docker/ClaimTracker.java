package io.weft.runtimes.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.Owner;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the engine's events, and records which container has which address. Thread-safe. */
final class ClaimTracker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimTracker.class);
  private static final String COMPOSE = "com.docker.compose.";
  private static final Duration CREATE_TO_START = Duration.ofSeconds(2);
  private static final int MAX_INSPECTIONS = 16;

  private final ControlPlane control;
  private final Engine engine;
  private final Bindings bindings;

  /** Runs inspections in the background, since each blocks until its container has started. */
  private final ExecutorService inspector =
      Executors.newFixedThreadPool(MAX_INSPECTIONS, Thread.ofVirtual().factory());

  /** The latest pending inspection of each container. */
  private final Map<String, Object> pending = new ConcurrentHashMap<>();

  /** The containers that have never started and have a claimant's name, keyed by that name. */
  private final Map<String, Claimant> replacements = new ConcurrentHashMap<>();

  private volatile long newUntilNanos = System.nanoTime();

  ClaimTracker(ControlPlane control, Engine engine, Bindings bindings) {
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
  }

  /** Catches up with what happened while there was no event stream. */
  void resync() {
    replacements.clear();
    JsonNode containers;
    try {
      containers = engine.all();
    } catch (IOException | ApiException e) {
      LOG.warn("event=docker-claims-stale cause=\"{}\"", e.getMessage());
      return;
    }
    Map<String, Claimant> missing = new HashMap<>();
    claimants().stream().filter(c -> !c.isRemoved()).forEach(c -> missing.put(c.id(), c));
    for (JsonNode container : containers) {
      String id = container.path("Id").asText();
      missing.remove(id);
      if (container.path("State").asText().equals("created")) {
        created(id, stableName(container.at("/Names/0").asText(), container.path("Labels")));
      }
      if (container
          .at("/NetworkSettings/Networks")
          .valueStream()
          .anyMatch(n -> binding(n) != null && !n.path("IPAddress").asText().isEmpty())) {
        inspectLater(id);
      }
    }
    missing.values().forEach(this::removed);
  }

  /** Takes a line of the engine's event stream. */
  void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    String id = event.at("/Actor/ID").asText();
    JsonNode attributes = event.at("/Actor/Attributes");
    String name = stableName(attributes.path("name").asText(), attributes);
    switch (event.path("Type").asText() + " " + event.path("Action").asText()) {
      case "network connect" -> {
        if (bindings.all().containsKey(id)) {
          inspectLater(attributes.path("container").asText());
        }
      }
      case "container create" -> {
        newUntilNanos = System.nanoTime() + CREATE_TO_START.toNanos();
        created(id, name);
      }
      case "container start" -> {
        newUntilNanos = System.nanoTime();
        replacements.values().removeIf(c -> c.id().equals(id));
      }
      case "container destroy" -> removed(new Claimant(Owner.Kind.DOCKER, id, name));
      default -> {}
    }
  }

  private void created(String id, String name) {
    if (claimants().stream().anyMatch(c -> c.name().equals(name))) {
      replacements.put(name, new Claimant(Owner.Kind.DOCKER, id, name));
      inspectLater(id);
    }
  }

  /** The claim's container or its replacement; null if there is neither. */
  @Nullable Claimant heir(AddressClaim claim) {
    Claimant claimant = claim.claimant();
    return claimant.isRemoved() ? replacements.get(claimant.name()) : claimant;
  }

  /** The containers whose claims may be out of date. */
  Set<String> pending() {
    return Set.copyOf(pending.keySet());
  }

  /** Whether a container was just created and has not started yet. */
  boolean expectsNewContainer() {
    return newUntilNanos - System.nanoTime() > 0;
  }

  /**
   * The name that a container shares with its replacement. Compose creates a replacement under a
   * temporary name.
   */
  private static String stableName(String name, JsonNode labels) {
    return labels.path(COMPOSE + "oneoff").asText().equals("False")
            && labels.has(COMPOSE + "container-number")
        ? String.join(
            "/",
            labels.path(COMPOSE + "project").asText(),
            labels.path(COMPOSE + "service").asText(),
            labels.path(COMPOSE + "container-number").asText())
        : name.replaceFirst("^/", "");
  }

  private List<Claimant> claimants() {
    return control.endpoints(LifecycleView::claims).values().stream()
        .map(AddressClaim::claimant)
        .filter(c -> c.runtime() == Owner.Kind.DOCKER)
        .toList();
  }

  private void inspectLater(String id) {
    Object inspection = new Object();
    pending.put(id, inspection);
    inspector.execute(
        () -> {
          try {
            record(engine.inspect(id));
          } catch (IOException | ApiException e) {
            LOG.debug("event=docker-claim-skipped container={}", id, e);
          } finally {
            pending.remove(id, inspection);
          }
        });
  }

  /** Queues under the lock, so that a claim cannot follow its container's removal. */
  private synchronized void record(JsonNode container) {
    Claimant described = claimant(container, false);
    if (!pending.containsKey(described.id())) {
      return;
    }
    replacements.computeIfPresent(
        described.name(), (_, known) -> known.id().equals(described.id()) ? described : known);
    for (JsonNode network : container.at("/NetworkSettings/Networks")) {
      claim(container, network, "IPAddress", "IPv4Address");
      claim(container, network, "GlobalIPv6Address", "IPv6Address");
    }
  }

  private void claim(JsonNode container, JsonNode network, String key, String fixedKey) {
    Bindings.Binding binding = binding(network);
    String address = network.path(key).asText("");
    if (binding != null && !address.isEmpty()) {
      Claimant claimant =
          claimant(container, !network.path("IPAMConfig").path(fixedKey).asText("").isEmpty());
      var _ =
          control.step(
              _ -> new EndpointRequest.Claim(binding.networkId(), Pool.address(address), claimant));
    }
  }

  private Bindings.@Nullable Binding binding(JsonNode network) {
    return bindings.all().get(network.path("NetworkID").asText());
  }

  private static Claimant claimant(JsonNode container, boolean fixed) {
    return new Claimant(
        Owner.Kind.DOCKER,
        container.path("Id").asText(),
        stableName(container.path("Name").asText(), container.at("/Config/Labels")),
        fixed,
        StartOrder.mountId(container),
        container.path("HostsPath").asText(""));
  }

  private synchronized void removed(Claimant container) {
    pending.remove(container.id());
    replacements.values().removeIf(c -> c.id().equals(container.id()));
    var _ = control.step(_ -> new EndpointRequest.ContainerRemoved(container));
  }

  @Override
  public void close() {
    inspector.shutdownNow();
  }
}
