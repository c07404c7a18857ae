package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.WeftLabels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Lists the ports that Docker itself publishes for a container in its endpoint's labels. */
final class PortLabels {
  private PortLabels() {}

  /** {@code details} is the container's inspection. Its own labels cannot override the result. */
  static SortedMap<String, String> addTo(
      Map<String, String> own, JsonNode details, Predicate<String> isWeftNetwork) {
    TreeMap<String, String> labels = new TreeMap<>(own);
    WeftLabels.PUBLISHED.forEach(labels::remove);
    List<PublishedPort> ports = new ArrayList<>();
    for (var port : details.at("/NetworkSettings/Ports").properties()) {
      for (JsonNode binding : port.getValue()) {
        String address = binding.path("HostIp").asText();
        if (!address.startsWith("127.") && !address.equals("::1")) {
          PublishedPort.parse(binding.path("HostPort").asText() + ":" + port.getKey())
              .ifPresent(ports::add);
        }
      }
    }
    // Docker uses docker_gwbridge only if no network has a gateway.
    boolean foreign =
        details
            .at("/NetworkSettings/Networks")
            .valueStream()
            .filter(network -> !network.path("Gateway").asText("").isEmpty())
            .anyMatch(network -> !isWeftNetwork.test(network.path("NetworkID").asText()));
    if (!ports.isEmpty()) {
      labels.put(
          foreign ? WeftLabels.FOREIGN_PORTS : WeftLabels.PUBLISHED_PORTS,
          PublishedPort.label(ports));
    }
    return labels;
  }
}
