package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.node.api.ApiException;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the names and networks of all the engine's containers, since a name on a bridge can take
 * precedence over one on a Weft network. Thread-safe.
 */
public final class ContainerNames implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerNames.class);

  /**
   * The number of inspection threads. Inspecting blocks while a container starts or stops, which
   * must not delay the others.
   */
  private static final int THREADS = 16;

  private static final int IDLE_SECONDS = 10;

  private final Engine engine;
  private final BiConsumer<String, Map<String, List<InetAddress>>> addedHosts;
  private final Consumer<Map<String, EngineSandbox>> listener;
  private final ThreadPoolExecutor inspectors =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("weft-docker-names").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile List<EngineNetwork> networks = List.of();

  // Container IDs, guarded by this.
  private final Map<String, NamedContainer> containers = new HashMap<>();
  private final Set<String> stale = new HashSet<>();
  private final Set<String> inspecting = new HashSet<>();
  private final Set<String> resyncing = new HashSet<>();
  private Map<String, List<JsonNode>> listed = Map.of();

  /** The listener receives each sandbox's networks in search order, by namespace path. */
  public ContainerNames(
      Engine engine,
      Consumer<Map<String, EngineSandbox>> listener,
      BiConsumer<String, Map<String, List<InetAddress>>> addedHosts) {
    this.addedHosts = addedHosts;
    this.engine = engine;
    this.listener = listener;
    inspectors.allowCoreThreadTimeOut(true);
  }

  /** Inspects a container, and replaces its sandbox's key with the path that its endpoints have. */
  private static JsonNode inspect(Engine engine, String id) throws IOException {
    JsonNode details = engine.inspect(id);
    if (details.path("NetworkSettings") instanceof ObjectNode settings) {
      String key = settings.path("SandboxKey").asText();
      settings.put("SandboxKey", engine.sandboxPaths().of(key, details.at("/State/Pid").asLong()));
    }
    return details;
  }

  /** Reads all containers again. Call it after subscribing to events. */
  public void resync() throws IOException {
    JsonNode running = engine.running();
    synchronized (this) {
      running.forEach(container -> resyncing.add(container.path("Id").asText()));
      resyncing.addAll(containers.keySet());
      resyncing.forEach(this::refresh);
    }
  }

  /** Catches up with lost events: the engine drops those that a subscriber is slow to read. */
  public void reconcile() throws IOException {
    Map<String, List<JsonNode>> current = new HashMap<>();
    for (JsonNode summary : engine.running()) {
      current.put(
          summary.path("Id").asText(),
          List.of(summary.path("Names"), summary.path("NetworkSettings")));
    }
    synchronized (this) {
      containers.keySet().stream().filter(id -> !current.containsKey(id)).forEach(this::refresh);
      current.forEach(
          (id, summary) -> {
            if (!summary.equals(listed.get(id))) {
              refresh(id);
            }
          });
      listed = current;
    }
  }

  /** Takes a line of the engine's event stream. */
  public void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    switch (event.path("Action").asText()) {
      case "connect", "disconnect" -> refresh(event.at("/Actor/Attributes/container").asText());
      case "start", "rename" -> refresh(event.at("/Actor/ID").asText());
      default -> {}
    }
  }

  /**
   * Predicts a joining container's names and networks. An inspection returns only after the process
   * has started, so its first queries would wait.
   */
  void joined(StartingContainer container, LocalEndpoint endpoint) {
    if (container.stored().isMissingNode()) {
      return; // the inspection supplies everything once the container runs
    }
    inspectors.execute(() -> predict(container.id(), endpoint));
    // In the engine's call, because no query delays the first connection to an added host.
    addedHosts.accept(endpoint.netns(), ExtraHosts.of(container.stored(), engine));
  }

  private void predict(String id, LocalEndpoint endpoint) {
    try {
      Optional<JsonNode> details =
          NamedContainer.predict(
              engine.stored(id),
              endpoint.netns(),
              endpoint.owner().slot(),
              endpoint.record().ips().getFirst());
      if (details.isPresent()) {
        NamedContainer predicted = parse(details.get());
        synchronized (this) {
          store(id, containers.getOrDefault(id, predicted));
          refresh(id); // the start may yet fail
        }
      }
    } catch (IOException | ApiException | IllegalArgumentException e) {
      LOG.debug("event=docker-config-unreadable container={} cause=\"{}\"", id, e.getMessage());
    }
  }

  /** Repeats the inspections that failed. */
  public synchronized void retry() {
    List.copyOf(stale).forEach(this::refresh);
  }

  private synchronized void refresh(String id) {
    stale.add(id);
    if (inspecting.add(id)) {
      inspectors.execute(() -> inspectUntilCurrent(id));
    }
  }

  private void inspectUntilCurrent(String id) {
    try {
      while (takeStale(id)) {
        JsonNode details = inspect(engine, id);
        NamedContainer container = parse(details);
        store(id, container);
        if (!container.endpoints().isEmpty()) {
          addedHosts.accept(container.sandbox(), ExtraHosts.of(details, engine));
        }
      }
    } catch (IOException | ApiException | IllegalArgumentException e) {
      LOG.debug("event=docker-inspect-failed container={} cause=\"{}\"", id, e.getMessage());
      synchronized (this) {
        stale.add(id);
        inspecting.remove(id);
        publish(id);
      }
    }
  }

  private NamedContainer parse(JsonNode details) throws IOException {
    List<EngineNetwork> known = networks;
    if (!NamedContainer.isCovered(details, known)) {
      known = engine.networks();
      networks = known;
    }
    return NamedContainer.of(details, known);
  }

  private synchronized boolean takeStale(String id) {
    if (stale.remove(id)) {
      return true;
    }
    inspecting.remove(id);
    return false;
  }

  private synchronized void store(String id, NamedContainer container) {
    containers.compute(id, (_, _) -> container.endpoints().isEmpty() ? null : container);
    publish(id);
  }

  /**
   * Notifies the listener unless a resync is incomplete, since a partial view could have an
   * application without its database.
   */
  private void publish(String inspected) {
    resyncing.remove(inspected);
    if (resyncing.isEmpty()) {
      listener.accept(NamedContainer.sandboxes(containers.values(), engine.nameServers()));
    }
  }

  @Override
  public void close() {
    inspectors.shutdownNow();
  }
}
