package io.weft.runtimes.docker.containers;

import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.WeftLabels;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.vxlan.desired.NatFamilies;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns the engine's description of a container into a {@link Container}. Thread-safe. */
public final class Inspector {

  private final Engine engine;
  private final ImageLabels images;
  private final BooleanSupplier outboundIpv6;
  private final Supplier<NatFamilies> translated;
  private final Predicate<String> isWeftNetwork;
  private final BiConsumer<String, Map<String, List<InetAddress>>> addedHosts;
  private volatile List<EngineNetwork> networks = List.of();

  /**
   * Creates an inspector.
   *
   * @param translated the IP versions whose published ports need no docker-proxy
   * @param addedHosts receives the {@code --add-host} settings of each namespace
   */
  public Inspector(
      Engine engine,
      ImageLabels images,
      Supplier<NatFamilies> translated,
      BooleanSupplier outboundIpv6,
      Predicate<String> isWeftNetwork,
      BiConsumer<String, Map<String, List<InetAddress>>> addedHosts) {
    this.engine = engine;
    this.images = images;
    this.outboundIpv6 = outboundIpv6;
    this.translated = translated;
    this.isWeftNetwork = isWeftNetwork;
    this.addedHosts = addedHosts;
  }

  boolean isWeftNetwork(String id) {
    return isWeftNetwork.test(id);
  }

  /** Reads an inspection. */
  Container read(JsonNode details) throws IOException {
    if (details.path("NetworkSettings")
        instanceof ObjectNode settings) { // the path that its endpoints have
      settings.put(
          "SandboxKey",
          engine
              .sandboxPaths()
              .of(settings.path("SandboxKey").asString(""), details.at("/State/Pid").asLong(0)));
    }
    SortedMap<String, String> labels =
        labels(details.at("/Config/Labels"), details.path("Image").asString(""));
    List<EngineNetwork> known = networksOf(details);
    labels.putAll(PortLabels.of(details, translated.get()));
    Set<String> attached =
        Set.copyOf(details.at("/NetworkSettings/Networks").findValuesAsString("NetworkID"));
    if (!attached.isEmpty() && attached.stream().allMatch(id -> isInternal(id, known))) {
      labels.put(WeftLabels.NO_ROUTE, "all");
    } else if (!outboundIpv6.getAsBoolean()
        && details.at("/NetworkSettings/Networks").findValuesAsString("IPv6Gateway").stream()
            .allMatch(String::isEmpty)) {
      labels.put(WeftLabels.NO_ROUTE, "ipv6");
    }
    Container container = Container.of(details, labels, known, false);
    if (!container.named().endpoints().isEmpty()) {
      addedHosts.accept(container.sandbox(), ExtraHosts.of(details, engine));
    }
    return container;
  }

  /**
   * Predicts a joining container's names. An inspection returns only after the process has started,
   * so its first queries would wait.
   */
  Optional<Container> predict(StartingContainer container, LocalEndpoint endpoint)
      throws IOException {
    // No query delays the first connection to an added host.
    addedHosts.accept(endpoint.netns(), ExtraHosts.of(container.stored(), engine));
    JsonNode details =
        NamedContainer.predict(
                container.stored(),
                endpoint.netns(),
                endpoint.owner().slot(),
                endpoint.record().ips().getFirst())
            .orElse(null);
    return details == null
        ? Optional.empty()
        : Optional.of(Container.of(details, new TreeMap<>(), networksOf(details), true));
  }

  private List<EngineNetwork> networksOf(JsonNode details) throws IOException {
    if (!NamedContainer.isCovered(details, networks)) {
      networks = engine.networks();
    }
    return networks;
  }

  SortedMap<String, String> labels(JsonNode listed, String imageId) throws IOException {
    return images.mark(listed, imageId);
  }

  private static boolean isInternal(String id, List<EngineNetwork> networks) {
    return networks.stream()
        .anyMatch(n -> n.id().equals(id) && n.json().path("Internal").asBoolean(false));
  }
}
