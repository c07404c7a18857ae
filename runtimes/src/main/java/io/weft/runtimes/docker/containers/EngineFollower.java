package io.weft.runtimes.docker.containers;

import io.weft.node.api.ApiException;
import io.weft.node.api.HttpExchange;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineEvent;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Keeps the {@link ContainerTable} from the engine's events. It inspects only the containers that
 * matter to Weft: those on its networks, their neighbours on other networks, those that share a
 * namespace, and those with discovery labels. Thread-safe.
 */
public final class EngineFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineFollower.class);

  /** Inspecting blocks while a container starts or stops, which must not delay the others. */
  private static final int THREADS = 16;

  private static final int IDLE_SECONDS = 10;
  private static final int HISTORY_MILLIS = 3_000;

  /** More events than the engine buffers for a subscriber, and so more than a stream can lag. */
  private static final int REMEMBERED_EVENTS = 2_048;

  private static final int QUIET_PASSES_PER_AUDIT = 6;

  private final Engine engine;
  private final Inspector inspector;
  private final ClaimTracker claims;
  private final Runnable changed;
  private final ThreadPoolExecutor inspections =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("weft-docker-inspect").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  private final AtomicLong quietPasses = new AtomicLong();
  private volatile ContainerTable table = ContainerTable.EMPTY;

  /** The networks of every running container, by its ID. */
  private final Map<String, Set<String>> networks = new HashMap<>();

  // Container IDs.
  private final Set<String> stale = new HashSet<>();
  private final Set<String> inspecting = new HashSet<>();

  /** The inspections that the table needs to be complete; null while the engine is down. */
  private @Nullable Set<String> awaited;

  /** The latest events, since one may come from both the stream and {@link #catchUp}. */
  private final SequencedSet<String> applied = new LinkedHashSet<>();

  private @Nullable Instant appliedUntil;

  /** The callback runs after each change of the table. */
  public EngineFollower(Engine engine, Inspector inspector, ClaimTracker claims, Runnable changed) {
    this.engine = engine;
    this.inspector = inspector;
    this.claims = claims;
    this.changed = changed;
    inspections.allowCoreThreadTimeOut(true);
  }

  public ContainerTable table() {
    return table;
  }

  /** Catches up with what happened while there was no event stream. Call it after subscribing. */
  public synchronized void resync() throws IOException {
    quietPasses.set(0);
    Instant now = Instant.now();
    JsonNode all = engine.all();
    appliedUntil = now;
    claims.resync(all).forEach(this::refresh);
    List.copyOf(table.byId().keySet()).forEach(this::refresh);
    compare(all);
    for (EngineEvent event : history(now.minus(ContainerHealth.STOPPING))) {
      if (event.kind().equals("container kill")) {
        signalled(event);
      }
    }
    awaited = new HashSet<>(inspecting);
    publish(table);
  }

  public synchronized void engineStopped() {
    awaited = null;
    publish(table);
  }

  /** Whether this periodic pass should audit. The engine drops events only in a burst of them. */
  public boolean takeAudit() {
    return quietPasses.getAndIncrement() % QUIET_PASSES_PER_AUDIT == 0;
  }

  /**
   * Repeats failed inspections, and catches up with the events that the engine drops for a slow
   * subscriber.
   */
  public void audit() throws IOException {
    JsonNode all = engine.all();
    synchronized (this) {
      retry();
      compare(all);
    }
  }

  private void compare(JsonNode summaries) {
    Set<String> unlisted = new HashSet<>(table.byId().keySet());
    networks.clear();
    for (JsonNode summary : summaries) {
      String id = summary.path("Id").asString("");
      summary
          .at("/NetworkSettings/Networks")
          .valueStream()
          .filter(settings -> !settings.path("EndpointID").asString("").isEmpty())
          .forEach(settings -> networksOf(id).add(settings.path("NetworkID").asString("")));
      unlisted.remove(id);
      Container known = table.byId().get(id);
      boolean guest =
          ContainerStatus.ofSummary(summary) != ContainerStatus.STOPPED
              && Container.carrier(summary.at("/HostConfig/NetworkMode").asString("")).isPresent();
      if (known != null ? !known.matches(summary) : guest || matters(id, summary.path("Labels"))) {
        refresh(id);
      }
    }
    unlisted.forEach(this::refresh);
  }

  /**
   * Applies the events that the stream has not delivered yet. Driver calls use another connection,
   * so they can overtake it.
   */
  void catchUp() throws IOException {
    Instant since;
    synchronized (this) { // waits for a resync or an event in progress
      since = appliedUntil;
    }
    if (since == null) {
      resync();
    } else {
      history(since).forEach(this::observe);
    }
  }

  private List<EngineEvent> history(Instant since) throws IOException {
    List<EngineEvent> events = new ArrayList<>();
    try (HttpExchange history = engine.history(since)) {
      for (String line; (line = history.readLine(HISTORY_MILLIS)) != null; ) {
        events.add(EngineEvent.parse(line));
      }
    }
    return events;
  }

  public synchronized void observe(EngineEvent event) {
    quietPasses.set(0);
    String id = event.container();
    if (id.isEmpty() || !applied.add(event.time() + " " + event.kind() + " " + event.id())) {
      return;
    }
    if (applied.size() > REMEMBERED_EVENTS) {
      applied.removeFirst();
    }
    appliedUntil = event.time();
    boolean claimed = claims.observe(event);
    // Events omit the network mode, but only a guest starts without connecting to a network.
    boolean guest = event.kind().equals("container start") && !networks.containsKey(id);
    switch (event.kind()) {
      case "network connect" -> networksOf(id).add(event.id());
      case "network disconnect" ->
          networks.computeIfPresent(
              id, (_, own) -> own.remove(event.id()) && own.isEmpty() ? null : own);
      case "container kill" -> {
        signalled(event);
        return;
      }
      case "container destroy" -> {
        networks.remove(id);
        if (table.byId().containsKey(id)) {
          publish(table.with(id, null));
        }
        if (!inspecting.contains(id)) {
          return;
        }
      }
      default -> {}
    }
    if (claimed || guest || isFollowed(id) || matters(id, event.attributes())) {
      refresh(id);
    }
  }

  private void signalled(EngineEvent event) {
    if (isFollowed(event.id())) {
      publish(
          table.signalled(
              event.id(), event.attributes().path("signal").asString(""), event.time()));
    }
  }

  /** Adds a joining container ahead of its inspection. */
  void joined(StartingContainer container, LocalEndpoint endpoint) {
    try {
      if (!container.stored().isMissingNode()) {
        inspector.predict(container, endpoint).ifPresent(this::add);
      }
    } catch (IOException | ApiException | IllegalArgumentException e) {
      LOG.debug(
          "event=docker-config-unreadable container={} cause=\"{}\"",
          container.id(),
          e.getMessage());
    }
  }

  private synchronized void add(Container predicted) {
    Container known = table.byId().get(predicted.id());
    if (known == null || !known.isRunning()) {
      publish(table.with(predicted.id(), predicted));
    }
    refresh(predicted.id()); // the start may yet fail
  }

  private boolean isFollowed(String id) {
    return table.byId().containsKey(id) || inspecting.contains(id);
  }

  private boolean matters(String id, JsonNode labels) {
    return DiscoveredContainers.optsIn(Container.labels(labels))
        || networks.getOrDefault(id, Set.of()).stream()
            .anyMatch(network ->
                inspector.isWeftNetwork(network)
                    || table.all().stream()
                        .anyMatch(other -> sharedBy(other).anyMatch(network::equals)));
  }

  /** The networks with names of a container that is on a Weft network. */
  private Stream<String> sharedBy(Container container) {
    List<String> ids =
        container.named().endpoints().stream().map(endpoint -> endpoint.network().id()).toList();
    return ids.stream().anyMatch(inspector::isWeftNetwork)
        ? ids.stream().filter(id -> !inspector.isWeftNetwork(id))
        : Stream.empty();
  }

  private Set<String> networksOf(String id) {
    return networks.computeIfAbsent(id, _ -> new HashSet<>());
  }

  private void refresh(String id) {
    stale.add(id);
    if (inspecting.add(id)) {
      if (awaited != null && !awaited.isEmpty()) {
        awaited.add(id);
      }
      inspections.execute(() -> inspectUntilCurrent(id));
    }
  }

  private void inspectUntilCurrent(String id) {
    try {
      while (takeStale(id)) {
        JsonNode details = engine.inspect(id);
        store(id, details, details.has("Id") ? inspector.read(details) : null);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("event=docker-inspect-failed container={} cause=\"{}\"", id, e.getMessage());
      synchronized (this) {
        stale.add(id);
        inspecting.remove(id);
        store(id, Engine.JSON.missingNode(), table.byId().get(id));
      }
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, inspections).execute(this::retry);
    }
  }

  private synchronized void retry() {
    if (awaited != null) {
      List.copyOf(stale).stream().filter(id -> !inspecting.contains(id)).forEach(this::refresh);
    }
  }

  private synchronized boolean takeStale(String id) {
    if (stale.remove(id)) {
      return true;
    }
    inspecting.remove(id);
    return false;
  }

  private synchronized void store(String id, JsonNode details, @Nullable Container container) {
    claims.inspected(id, details, !stale.contains(id) || details.isMissingNode());
    boolean kept =
        container != null
            && (container.isRunning()
                || container.predicted()
                || DiscoveredContainers.optsIn(container.labels()));
    table = table.with(id, kept ? container : null);
    for (String network : container == null ? List.<String>of() : sharedBy(container).toList()) {
      networks.forEach((other, own) -> {
        if (own.contains(network) && !isFollowed(other)) {
          refresh(other);
        }
      });
    }
    if (awaited != null) {
      awaited.remove(id);
    }
    publish(table);
  }

  private void publish(ContainerTable next) {
    table = next.completed(awaited != null && awaited.isEmpty());
    changed.run();
  }

  @Override
  public void close() {
    inspections.shutdownNow();
  }
}
