package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkKind;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the container behind an endpoint, since Docker tells a driver nothing about it.
 * Thread-safe.
 */
public final class Containers {
  /**
   * A container's metadata from the engine.
   *
   * @param complete whether it comes from an inspection, which is possible once it has started
   */
  record Description(String containerId, Metadata metadata, boolean complete) {}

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
  private final Predicate<String> isWeftNetwork;
  private final Map<Owner, Description> known = new ConcurrentHashMap<>();

  /** The endpoints whose containers must be inspected again. */
  private final Set<Owner> reconnected = ConcurrentHashMap.newKeySet();

  public Containers(
      Engine engine,
      BooleanSupplier engineReady,
      DiscoveredContainers discovered,
      ClaimTracker claims,
      Predicate<String> isWeftNetwork) {
    this.isWeftNetwork = isWeftNetwork;
    this.claims = claims;
    this.discovered = discovered;
    this.engine = engine;
    this.engineReady = engineReady;
  }

  /** Caches a joining container's names and labels, if the engine responds. */
  public Optional<StartingContainer> identify(Owner owner) {
    int timeout = engineReady.getAsBoolean() || engine.hasClients() ? JOIN_MILLIS : BOOT_MILLIS;
    try {
      JsonNode network = engine.network(owner.slot(), timeout);
      for (JsonNode endpoint : network.path("Containers")) {
        if (endpoint.path("EndpointID").asText().equals(owner.id())) {
          String name = endpoint.path("Name").asText();
          JsonNode summary = engine.container(name, timeout).orElse(null);
          if (summary == null) {
            break;
          }
          StartingContainer container = read(summary.path("Id").asText());
          claims.joined(owner, summary);
          remember(owner, partial(name, summary, storedAliases(container, network)));
          return Optional.of(container);
        }
      }
    } catch (IOException | ApiException _) {
      // The controller retries.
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
    String key = network.path("Name").asText();
    if (!networks.has(key)) {
      key =
          networks
              .propertyStream()
              .map(Map.Entry::getKey)
              .filter(network.path("Id").asText()::startsWith)
              .findFirst()
              .orElse(key);
    }
    return Stream.concat(
            networks.path(key).path("Aliases").valueStream().map(JsonNode::asText),
            Stream.of(
                container.id().substring(0, SHORT_ID_DIGITS),
                container.stored().at("/Config/Hostname").asText()))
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
                .asText()
                .equals(networkId)) {
          return ips.valueStream().map(JsonNode::asText).toList();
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
          .filter(
              n ->
                  attached.has(n.name())
                      && n.kind() == NetworkKind.POOL
                      && !n.json().path("Internal").asBoolean())
          .map(EngineNetwork::name)
          .filter(name -> StartingContainer.priorityOf(attached.path(name)) < priority)
          .findFirst();
    } catch (IOException _) {
      // The check for unfiltered interfaces still reports a route that avoids a policy.
      return Optional.empty();
    }
  }

  /**
   * Takes a line of the engine's event stream. A change of networks can move the published ports.
   */
  public void observe(String line) throws IOException {
    JsonNode event = Engine.JSON.readTree(line);
    if (event.isEmpty() || event.path("Action").asText().endsWith("connect")) {
      String id = event.at("/Actor/Attributes/container").asText();
      known.forEach(
          (owner, old) -> {
            if (event.isEmpty() || old.containerId().equals(id)) {
              reconnected.add(owner);
            }
          });
    }
  }

  /** Rereads what can change while a container runs. Returns false if that is still to do. */
  boolean update() throws IOException {
    reconnected.retainAll(known.keySet());
    return discovered.reconcile();
  }

  /** Returns the metadata available so far; null if no container has this name. */
  @Nullable Description describe(Owner owner, String name) throws IOException {
    Description cached = cached(owner);
    if (!reconnected.remove(owner)
        && cached != null
        && cached.complete()
        && cached.metadata().name().equals(name)) {
      return cached;
    }
    JsonNode summary = engine.container(name, Engine.TIMEOUT_MILLIS).orElse(null);
    if (summary == null) {
      return null;
    }
    Description partial =
        partial(name, summary, cached == null ? List.of() : cached.metadata().aliases());
    if (settings(summary, owner).isMissingNode()) {
      return remember(owner, partial); // inspecting would block until it has started
    }
    JsonNode details = engine.inspect(summary.path("Id").asText());
    JsonNode settings = settings(details, owner);
    List<String> aliases =
        Stream.of("Aliases", "DNSNames")
            .flatMap(key -> settings.path(key).valueStream())
            .map(JsonNode::asText)
            .toList();
    return remember(
        owner,
        new Description(
            partial.containerId(),
            new Metadata(
                name,
                PortLabels.addTo(partial.metadata().labels(), details, isWeftNetwork),
                aliases,
                ports(details)),
            !settings.isMissingNode()));
  }

  private static List<PortRange> ports(JsonNode details) {
    List<PortRange> ports = new ArrayList<>();
    for (Map.Entry<String, JsonNode> exposed : details.at("/Config/ExposedPorts").properties()) {
      String[] parts = (exposed.getKey() + "/tcp").split("/", -1);
      try {
        ports.add(PortRange.parse(parts[1] + "/" + parts[0]));
      } catch (IllegalArgumentException _) {
        // SCTP and port 0 get no SRV record.
      }
    }
    return ports;
  }

  private static JsonNode settings(JsonNode container, Owner owner) {
    return container
        .at("/NetworkSettings/Networks")
        .valueStream()
        .filter(n -> n.path("EndpointID").asText().equals(owner.id()))
        .findFirst()
        .orElse(Engine.JSON.missingNode());
  }

  private Description partial(String name, JsonNode summary, List<String> aliases)
      throws IOException {
    SortedMap<String, String> labels = labels(summary);
    for (String key : WeftLabels.BANDWIDTH) {
      if (labels.containsKey(key) && isInherited(summary, key)) {
        labels.put(WeftLabels.fromImage(key), labels.remove(key));
      }
    }
    return new Description(
        summary.path("Id").asText(), new Metadata(name, labels, aliases, List.of()), false);
  }

  /**
   * Whether a label comes from the container's image. Docker merges an image's labels into the
   * container's, so only a different value is known to be the user's.
   */
  private boolean isInherited(JsonNode summary, String key) throws IOException {
    try {
      JsonNode image = engine.image(summary.path("ImageID").asText(), JOIN_MILLIS);
      return image.at("/Config/Labels").path(key).equals(summary.path("Labels").path(key));
    } catch (ApiException _) {
      return true; // the image was removed
    }
  }

  static SortedMap<String, String> labels(JsonNode summary) {
    SortedMap<String, String> labels = new TreeMap<>();
    summary.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
    return labels;
  }

  private Description remember(Owner owner, Description description) {
    known.put(owner, description);
    return discovered.annotate(owner, description);
  }

  @Nullable Description cached(Owner owner) {
    Description plain = known.get(owner);
    return plain == null ? null : discovered.annotate(owner, plain);
  }

  /** The ID of an endpoint's container, if the engine has described it. */
  public Optional<String> cachedId(Owner owner) {
    return Optional.ofNullable(known.get(owner)).map(Description::containerId);
  }

  /** The ID of a joined endpoint's container, also while the engine boots. */
  String idOf(LocalEndpoint endpoint) throws IOException {
    Optional<String> id = cachedId(endpoint.owner());
    return id.isPresent()
        ? id.get()
        : new ContainerIds(engine).containerIn(Path.of(endpoint.netns()));
  }

  /** A joined endpoint's container's access to its network; empty while unknown. */
  public Optional<NetworkAccess> accessOf(LocalEndpoint endpoint) {
    try {
      return Optional.of(NetworkAccess.of(configurationOf(endpoint)));
    } catch (IOException | ApiException _) {
      return Optional.empty();
    }
  }

  private JsonNode configurationOf(LocalEndpoint endpoint) throws IOException {
    try {
      return engine.stored(idOf(endpoint));
    } catch (IOException e) {
      // An agent in a container may not see the engine's files.
      Description description = known.get(endpoint.owner());
      if (description == null || !description.complete()) {
        throw e;
      }
      return engine.inspect(description.containerId(), BOOT_MILLIS);
    }
  }

  /** The endpoints that have a description. Removing one forgets it. */
  Set<Owner> owners() {
    return known.keySet();
  }
}
