package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.WeftLabels;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Turns the engine's description of a container into a {@link Container}. Thread-safe. */
public final class Inspector {
  private static final int IMAGE_MILLIS = 3_000;

  private final Engine engine;
  private final Predicate<String> isWeftNetwork;
  private final BiConsumer<String, Map<String, List<InetAddress>>> addedHosts;
  private volatile List<EngineNetwork> networks = List.of();

  /** {@code addedHosts} receives the {@code --add-host} settings of each namespace. */
  public Inspector(
      Engine engine,
      Predicate<String> isWeftNetwork,
      BiConsumer<String, Map<String, List<InetAddress>>> addedHosts) {
    this.engine = engine;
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
              .of(settings.path("SandboxKey").asText(), details.at("/State/Pid").asLong()));
    }
    SortedMap<String, String> labels =
        labels(details.at("/Config/Labels"), details.path("Image").asText());
    Container container =
        Container.of(
            details, PortLabels.addTo(labels, details, isWeftNetwork), networksOf(details), false);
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

  /** A container's labels, with the limits that come from its image marked as such. */
  SortedMap<String, String> labels(JsonNode listed, String imageId) throws IOException {
    SortedMap<String, String> labels = Container.labels(listed);
    for (String key : WeftLabels.BANDWIDTH) {
      if (labels.containsKey(key) && isInherited(imageId, key, listed.path(key))) {
        labels.put(WeftLabels.fromImage(key), labels.remove(key));
      }
    }
    return labels;
  }

  /**
   * Docker merges an image's labels into the container's, so only a different value is known to be
   * the user's. Without the image, none is.
   */
  private boolean isInherited(String imageId, String key, JsonNode value) throws IOException {
    try {
      JsonNode image = engine.image(imageId, IMAGE_MILLIS);
      return image.isMissingNode() || image.at("/Config/Labels").path(key).equals(value);
    } catch (ApiException _) {
      return true;
    }
  }
}
