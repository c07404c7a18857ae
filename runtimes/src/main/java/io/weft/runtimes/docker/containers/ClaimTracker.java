package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.HttpExchange;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.networks.Bindings;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the engine's events, and records which container has which address. Thread-safe. */
public final class ClaimTracker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimTracker.class);
  private static final String COMPOSE = "com.docker.compose.";
  private static final Duration CREATE_TO_START = Duration.ofSeconds(2);
  private static final int MAX_INSPECTIONS = 16;
  private static final int HISTORY_MILLIS = 3_000;

  /** More events than the engine buffers for a subscriber, and so more than a stream can lag. */
  private static final int REMEMBERED_EVENTS = 2_048;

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

  /** Each endpoint's container, in case no inspection sees its addresses. */
  private final Map<Owner, Joined> joined = new ConcurrentHashMap<>();

  /** The latest events, since one may come from both the stream and {@link #catchUp}. */
  private final SequencedSet<String> applied = new LinkedHashSet<>();

  /** The time up to which events are applied; null before the first {@link #resync}. */
  private @Nullable Instant appliedUntil;

  private volatile long newUntilNanos = System.nanoTime();

  private record Joined(String containerId, String name, Set<String> fixed) {
    Claimant claimant(IpAddress address) {
      return new Claimant(
          Owner.Kind.DOCKER, containerId, name, fixed.contains(address.toString()), "", "");
    }
  }

  public ClaimTracker(ControlPlane control, Engine engine, Bindings bindings) {
    this.control = control;
    this.engine = engine;
    this.bindings = bindings;
  }

  /** Catches up with what happened while there was no event stream. */
  public synchronized void resync() {
    appliedUntil = Instant.now();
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

  /**
   * Applies the events that the stream has not delivered yet. Driver calls use another connection,
   * so an address request can overtake the events that say which container it is for.
   */
  void catchUp() {
    Instant since;
    synchronized (this) { // waits for a resync or an event in progress
      since = appliedUntil;
    }
    if (since == null) {
      resync();
      return;
    }
    try (HttpExchange history = engine.history(since, "connect", "create", "start", "destroy")) {
      for (String line; (line = history.readLine(HISTORY_MILLIS)) != null; ) {
        observe(line);
      }
    } catch (IOException e) {
      LOG.warn("event=docker-claims-stale cause=\"{}\"", e.getMessage());
    }
  }

  /** Takes a line of the engine's event stream. */
  public synchronized void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    String id = event.at("/Actor/ID").asText();
    JsonNode attributes = event.at("/Actor/Attributes");
    String name = stableName(attributes.path("name").asText(), attributes);
    String kind = event.path("Type").asText() + " " + event.path("Action").asText();
    Instant time = Instant.EPOCH.plusNanos(event.path("timeNano").asLong());
    if (id.isEmpty() || !applied.add(time + " " + kind + " " + id)) {
      return;
    }
    if (applied.size() > REMEMBERED_EVENTS) {
      applied.removeFirst();
    }
    appliedUntil = time;
    switch (kind) {
      case "network connect" -> {
        if (bindings.all().containsKey(id)) {
          inspectLater(attributes.path("container").asText());
        }
      }
      case "container create" -> {
        long ageNanos = Math.max(0, Duration.between(time, Instant.now()).toNanos());
        newUntilNanos = System.nanoTime() - ageNanos + CREATE_TO_START.toNanos();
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

  /** Notes which container an endpoint belongs to, from the container's summary. */
  void joined(Owner owner, JsonNode summary) {
    Set<String> fixed =
        summary
            .at("/NetworkSettings/Networks")
            .valueStream()
            .flatMap(
                n -> Stream.of(n.at("/IPAMConfig/IPv4Address"), n.at("/IPAMConfig/IPv6Address")))
            .map(address -> address.asText(""))
            .collect(Collectors.toSet());
    String name = stableName(summary.at("/Names/0").asText(), summary.path("Labels"));
    joined.put(owner, new Joined(summary.path("Id").asText(), name, fixed));
  }

  /**
   * Records the missing claims of an endpoint that is about to be released. If its container stops
   * before the connect event is handled, the inspection shows no addresses.
   */
  void releasing(Owner owner) {
    Joined container = joined.remove(owner);
    if (container == null) {
      return;
    }
    for (EndpointRequest.Claim claim :
        control.endpoints(local -> missingClaims(local, owner, container))) {
      var _ = control.step(_ -> claim);
    }
  }

  private static List<EndpointRequest.Claim> missingClaims(
      LifecycleView local, Owner owner, Joined container) {
    LocalEndpoint endpoint = local.of(owner).orElse(null);
    if (endpoint == null) {
      return List.of();
    }
    String networkId = endpoint.record().networkId();
    List<EndpointRequest.Claim> missing = new ArrayList<>();
    for (InetAddress ip : endpoint.record().ips()) {
      IpAddress address = IpAddress.of(ip);
      AddressClaim known = local.claims().get(AddressClaim.key(networkId, address));
      if (known == null || !known.claimant().id().equals(container.containerId())) {
        missing.add(new EndpointRequest.Claim(networkId, address, container.claimant(address)));
      }
    }
    return missing;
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

  /**
   * Records a container's address claims. They are queued under the lock, so that a claim cannot
   * follow its container's removal.
   */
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
    joined.values().removeIf(j -> j.containerId().equals(container.id()));
    replacements.values().removeIf(c -> c.id().equals(container.id()));
    var _ = control.step(_ -> new EndpointRequest.ContainerRemoved(container));
  }

  @Override
  public void close() {
    inspector.shutdownNow();
  }
}
