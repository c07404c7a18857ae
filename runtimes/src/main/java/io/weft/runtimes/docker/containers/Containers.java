package io.weft.runtimes.docker.containers;

import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.service.BackendState;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the container behind an endpoint, since Docker tells a driver nothing about it.
 * Thread-safe.
 */
public final class Containers {

  /** A container's metadata, as one of its endpoints publishes it. */
  record Description(String containerId, Metadata metadata) {}

  private static final int SHORT_ID_DIGITS = 12;
  private static final int JOIN_MILLIS = 3_000;

  /**
   * The timeout for an engine that may be booting. A booting engine starts containers before it
   * serves its API.
   */
  private static final int BOOT_MILLIS = 200;

  private final Engine engine;
  private final BooleanSupplier engineReady;
  private final DiscoveredContainers discovered;
  private final ClaimTracker claims;
  private final Inspector inspector;

  private final Map<Owner, Description> known = new ConcurrentHashMap<>();

  public Containers(
      Engine engine,
      BooleanSupplier engineReady,
      DiscoveredContainers discovered,
      ClaimTracker claims,
      Inspector inspector) {
    this.inspector = inspector;
    this.claims = claims;
    this.discovered = discovered;
    this.engine = engine;
    this.engineReady = engineReady;
  }

  /**
   * Caches a joining container's names and labels, if the engine responds.
   *
   * @param publishes whether it has ports, whose numbers only its inspection will show
   */
  public Optional<StartingContainer> identify(Owner owner, boolean publishes) {
    int timeout = engineReady.getAsBoolean() || engine.hasClients() ? JOIN_MILLIS : BOOT_MILLIS;
    try {
      JsonNode network = engine.network(owner.slot(), timeout);
      for (JsonNode endpoint : network.path("Containers")) {
        if (endpoint.path("EndpointID").asString("").equals(owner.id())) {
          String name = endpoint.path("Name").asString("");
          JsonNode summary = engine.container(name, timeout).orElse(null);
          if (summary == null) {
            break;
          }
          StartingContainer container = read(summary.path("Id").asString(""));
          claims.joined(owner, summary);
          SortedMap<String, String> labels =
              inspector.labels(summary.path("Labels"), summary.path("ImageID").asString(""));
          if (publishes) {
            labels.put(WeftLabels.PUBLISHED_PORTS, PublishedPort.UNKNOWN);
          }
          if (container.mayHaveHealthCheck()) {
            labels.put(WeftLabels.STATE, BackendState.STARTING.label());
          }
          known.put(
              owner,
              new Description(
                  container.id(),
                  new Metadata(name, labels, storedAliases(container, network), List.of())));
          return Optional.of(container);
        }
      }
    } catch (IOException | ApiException _) {
      // The table supplies them once the container runs.
    }
    return Optional.empty();
  }

  /** Finds a joining container while the engine boots. Needs Docker 28, which has its namespace. */
  public Optional<StartingContainer> startingIn(Path netns) {
    try {
      return Optional.of(read(new ContainerIds(engine).containerIn(netns)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private StartingContainer read(String id) {
    try {
      return new StartingContainer(id, engine.stored(id));
    } catch (IOException | ApiException _) {
      // An agent in a container may not see the engine's files.
      return new StartingContainer(id, Engine.JSON.missingNode());
    }
  }

  /**
   * The aliases that inspecting will show. The container's first lookup of a name that it shares
   * with its replicas must already include its own address.
   */
  private static List<String> storedAliases(StartingContainer container, JsonNode network) {
    if (container.stored().isMissingNode()) {
      return List.of(); // they follow once it runs
    }
    JsonNode networks = container.networks();
    // Until the first start, the key is what the user typed: a name, or a prefix of the ID.
    String key = network.path("Name").asString("");
    if (!networks.has(key)) {
      key =
          networks
              .propertyStream()
              .map(Map.Entry::getKey)
              .filter(network.path("Id").asString("")::startsWith)
              .findFirst()
              .orElse(key);
    }
    return Stream.concat(
            networks.path(key).path("Aliases").valueStream().map(item -> item.asString("")),
            Stream.of(
                container.id().substring(0, SHORT_ID_DIGITS),
                container.stored().at("/Config/Hostname").asString("")))
        .toList();
  }

  /** A starting container's {@code --link-local-ip} values, which its summary omits. */
  List<String> linkLocalAddresses(StartingContainer container, String networkId) {
    try {
      for (var network : container.networks().properties()) {
        JsonNode ips = network.getValue().at("/IPAMConfig/LinkLocalIPs");
        // Until its first start, a container knows a network only as the user wrote it.
        if (!ips.isEmpty()
            && engine
                .network(URLEncoder.encode(network.getKey(), StandardCharsets.UTF_8))
                .path("Id")
                .asString("")
                .equals(networkId)) {
          return ips.valueStream().map(item -> item.asString("")).toList();
        }
      }
    } catch (IOException | ApiException _) {
      // The engine is busy, so the addresses go unchecked.
    }
    return List.of();
  }

  /**
   * A network of another driver to which a starting container gives a lower {@code gw_priority}.
   * Unless this network offers a gateway, Docker ignores the priority and routes through that one,
   * where no egress policy applies.
   */
  public Optional<String> outrankedNetwork(StartingContainer container, String networkId) {
    try {
      JsonNode attached = container.networks();
      if (attached.valueStream().allMatch(n -> StartingContainer.priorityOf(n) == 0)) {
        return Optional.empty();
      }
      EngineNetwork own = new EngineNetwork(engine.network(networkId, JOIN_MILLIS));
      int priority = StartingContainer.priorityOf(attached.path(own.name()));
      return engine.networks().stream()
          .filter(n ->
              attached.has(n.name())
                  && n.kind() == NetworkKind.POOL
                  && !n.json().path("Internal").asBoolean(false))
          .map(EngineNetwork::name)
          .filter(name -> StartingContainer.priorityOf(attached.path(name)) < priority)
          .findFirst();
    } catch (IOException _) {
      // The check for unfiltered interfaces still reports a route that avoids a policy.
      return Optional.empty();
    }
  }

  /** A starting container's network whose traffic never passes the host's rules. */
  Optional<String> unfilterableNetwork(StartingContainer container) {
    try {
      return container.networks().size() < 2
          ? Optional.empty()
          : engine.networks().stream()
              .filter(n -> n.json().path("Driver").asString("").matches("macvlan|ipvlan"))
              .filter(n -> container.networks().has(n.name()) || container.networks().has(n.id()))
              .map(EngineNetwork::name)
              .findFirst();
    } catch (IOException _) {
      return Optional.empty(); // the guard in its namespace then closes the interface
    }
  }

  /** Replaces what a Join found with what the container's inspection shows. */
  void describe(Owner owner, Container container, BackendState state) {
    Metadata all = container.metadata();
    SortedMap<String, String> labels = new TreeMap<>(all.labels());
    if (state != BackendState.HEALTHY) {
      labels.put(WeftLabels.STATE, state.label());
    }
    known.put(
        owner,
        new Description(
            container.id(),
            new Metadata(
                all.name(),
                labels,
                container.aliases().getOrDefault(owner.id(), List.of()),
                all.ports())));
  }

  @Nullable Description cached(Owner owner) {
    Description plain = known.get(owner);
    return plain == null
        ? null
        : new Description(plain.containerId(), discovered.annotate(owner, plain.metadata()));
  }

  /** The ID of a joined endpoint's container, also while the engine boots. */
  String idOf(LocalEndpoint endpoint) throws IOException {
    Description description = known.get(endpoint.owner());
    return description != null
        ? description.containerId()
        : new ContainerIds(engine).containerIn(Path.of(endpoint.netns()));
  }

  /** The endpoints that have a description. Removing one forgets it. */
  Set<Owner> owners() {
    return known.keySet();
  }
}
