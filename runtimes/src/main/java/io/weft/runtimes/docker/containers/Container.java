package io.weft.runtimes.docker.containers;

import io.weft.overlay.endpoint.Metadata;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.vxlan.desired.PortRange;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What one inspection of a container showed.
 *
 * @param labels its labels, as Docker lists them
 * @param metadata what its endpoints publish, without their aliases
 * @param aliases its names on each network, by Docker's endpoint ID
 * @param networkMode such as {@code container:OWNER}
 * @param predicted whether it comes from the files of a container that is still starting
 */
public record Container(
    String id,
    SortedMap<String, String> labels,
    Metadata metadata,
    Map<String, List<String>> aliases,
    NamedContainer named,
    ContainerStatus status,
    String networkMode,
    String stopSignal,
    Instant started,
    boolean predicted) {
  private static final String SHARED = "container:";

  /** Parses an inspection, given the labels that its endpoints publish. */
  static Container of(
      JsonNode details,
      SortedMap<String, String> published,
      List<EngineNetwork> networks,
      boolean predicted) {
    Map<String, List<String>> aliases = new TreeMap<>();
    for (JsonNode settings : details.at("/NetworkSettings/Networks")) {
      if (!predicted && !settings.path("EndpointID").asString("").isEmpty()) {
        aliases.put(
            settings.path("EndpointID").asString(""),
            Stream.of("Aliases", "DNSNames")
                .flatMap(key -> settings.path(key).valueStream())
                .map(item -> item.asString(""))
                .toList());
      }
    }
    String started = details.at("/State/StartedAt").asString("");
    return new Container(
        details.path(predicted ? "ID" : "Id").asString(""),
        labels(details.at("/Config/Labels")),
        new Metadata(
            details.path("Name").asString("").replaceFirst("^/", ""),
            published,
            List.of(),
            exposed(details)),
        aliases,
        NamedContainer.of(details, networks),
        predicted ? ContainerStatus.STOPPED : ContainerStatus.ofInspection(details.path("State")),
        details.at("/HostConfig/NetworkMode").asString(""),
        details.at("/Config/StopSignal").asString(""),
        started.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(started).toInstant(),
        predicted);
  }

  static SortedMap<String, String> labels(JsonNode object) {
    SortedMap<String, String> labels = new TreeMap<>();
    object.forEachEntry((key, value) -> labels.put(key, value.asString("")));
    return labels;
  }

  private static List<PortRange> exposed(JsonNode details) {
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

  public String name() {
    return metadata.name();
  }

  /** The path of its network namespace; empty if it has none of its own. */
  public String sandbox() {
    return named.sandbox();
  }

  public boolean isRunning() {
    return status != ContainerStatus.STOPPED;
  }

  /** The ID or name of the container whose network namespace it uses. */
  Optional<String> carrier() {
    return carrier(networkMode);
  }

  static Optional<String> carrier(String networkMode) {
    return Optional.of(networkMode)
        .filter(mode -> mode.startsWith(SHARED))
        .map(mode -> mode.substring(SHARED.length()));
  }

  /** Whether a listing shows nothing new. */
  boolean matches(JsonNode summary) {
    return status == ContainerStatus.ofSummary(summary)
        && summary
            .path("Names")
            .valueStream()
            .anyMatch(listed -> listed.asString("").equals("/" + name()))
        && aliases
            .keySet()
            .equals(
                summary.at("/NetworkSettings/Networks").findValuesAsString("EndpointID").stream()
                    .filter(endpoint -> !endpoint.isEmpty())
                    .collect(Collectors.toSet()));
  }
}
