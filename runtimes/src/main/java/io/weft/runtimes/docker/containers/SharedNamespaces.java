package io.weft.runtimes.docker.containers;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.WeftLabels;
import io.weft.runtimes.docker.agent.ControlPlane;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports the labels that have no effect because their container shares another's network
 * namespace. The endpoint has only the owner's labels: applying a guest's limit or policy would
 * throttle or cut off the owner too.
 */
final class SharedNamespaces {
  private static final int MAX_NAMED = 3;

  /** A running container with {@code --network container:OWNER}. */
  record Guest(String name, SortedMap<String, String> labels, String ownerName, JsonNode owner) {}

  private final ControlPlane control;

  /** The containers that have connected to a network, but have yet to start. */
  private final Set<String> connected = ConcurrentHashMap.newKeySet();

  private volatile List<Guest> guests = List.of();
  private volatile Optional<Problem> problem = Optional.empty();

  SharedNamespaces(ControlPlane control) {
    this.control = control;
  }

  /**
   * Whether an event of the engine may change the guests. Events omit the network mode, but only a
   * guest starts without connecting to a network. Thread-safe.
   */
  boolean isAffectedBy(JsonNode event) {
    String container = event.at("/Actor/Attributes/container").asText();
    switch (event.path("Action").asText()) {
      case "connect" -> connected.add(container);
      case "disconnect" -> connected.remove(container);
      case "start" -> {
        return !connected.remove(event.at("/Actor/ID").asText());
      }
      case "die", "rename" -> {
        return !guests.isEmpty();
      }
      default -> {}
    }
    return false;
  }

  void listed(List<Guest> running) {
    guests = running;
  }

  /** Compares the guests' labels with the current policies and services. */
  void check() {
    List<LocalEndpoint> local = guests.isEmpty() ? List.of() : control.ownedBy(Owner.Kind.DOCKER);
    List<String> lines = new ArrayList<>();
    for (Guest guest : guests) {
      List<String> ids = guest.owner.at("/NetworkSettings/Networks").findValuesAsText("EndpointID");
      Set<String> keys = new TreeSet<>();
      local.stream()
          .filter(endpoint -> ids.contains(endpoint.owner().id()))
          .forEach(endpoint -> keys.addAll(ignored(guest, endpoint)));
      if (!keys.isEmpty()) {
        lines.add(
            "container %s shares the network of %s, so its labels have no effect: %s"
                .formatted(
                    guest.name, guest.ownerName, InputText.excerpt(String.join(", ", keys))));
      }
    }
    String more = lines.size() > MAX_NAMED ? " (and " + (lines.size() - MAX_NAMED) + " more)" : "";
    problem =
        lines.stream()
            .sorted()
            .limit(MAX_NAMED)
            .reduce((a, b) -> a + "; also " + b)
            .map(
                text ->
                    Problem.warn(
                        "docker-shared-namespace",
                        text + more,
                        "move the labels to the container that owns the network; they then apply to all containers that share it"));
  }

  /** The keys of the labels that would count on the owner, and that the owner lacks. */
  private Set<String> ignored(Guest guest, LocalEndpoint endpoint) {
    SortedMap<String, String> own = Containers.labels(guest.owner);
    SortedMap<String, String> merged = new TreeMap<>(own);
    merged.putAll(guest.labels);
    Set<String> keys =
        new TreeSet<>(
            MetadataBudget.required(
                    merged,
                    control.policiesOf(endpoint.record()),
                    control.read(ServiceQueries::labelUses))
                .keySet());
    guest.labels.keySet().stream()
        .filter(key -> key.startsWith(WeftLabels.PREFIX))
        .forEach(keys::add);
    keys.removeIf(
        key -> !guest.labels.containsKey(key) || guest.labels.get(key).equals(own.get(key)));
    return keys;
  }

  /** Thread-safe. */
  Optional<Problem> problem() {
    return problem;
  }
}
