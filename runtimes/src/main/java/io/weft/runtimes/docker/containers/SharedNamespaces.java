package io.weft.runtimes.docker.containers;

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

/**
 * Reports the labels that have no effect because their container shares another's network
 * namespace. The endpoint has only the owner's labels: applying a guest's limit or policy would
 * throttle or cut off the owner too.
 */
public final class SharedNamespaces {
  private static final int MAX_NAMED = 3;

  private final ControlPlane control;

  private volatile Optional<Problem> problem = Optional.empty();

  public SharedNamespaces(ControlPlane control) {
    this.control = control;
  }

  /** Compares the guests' labels with the current policies and services. */
  public void check(ContainerTable table) {
    List<Container> guests =
        table.all().stream().filter(c -> c.isRunning() && c.carrier().isPresent()).toList();
    List<LocalEndpoint> local = guests.isEmpty() ? List.of() : control.ownedBy(Owner.Kind.DOCKER);
    List<String> lines = new ArrayList<>();
    for (Container guest : guests) {
      Container owner = table.namespaceOwner(guest).orElse(guest);
      Set<String> keys = new TreeSet<>();
      local.stream()
          .filter(endpoint -> owner.aliases().containsKey(endpoint.owner().id()))
          .forEach(endpoint -> keys.addAll(ignored(guest.labels(), owner.labels(), endpoint)));
      if (!keys.isEmpty()) {
        lines.add(
            "container %s shares the network of %s, so its labels have no effect: %s"
                .formatted(guest.name(), owner.name(), InputText.excerpt(String.join(", ", keys))));
      }
    }
    String more = lines.size() > MAX_NAMED ? " (and " + (lines.size() - MAX_NAMED) + " more)" : "";
    problem =
        lines.stream()
            .sorted()
            .limit(MAX_NAMED)
            .reduce((a, b) -> a + "; also " + b)
            .map(text ->
                Problem.warn(
                    "docker-shared-namespace",
                    text + more,
                    "move the labels to the container that owns the network; they then apply to all containers that share it"));
  }

  /** The keys of the labels that would count on the owner, and that the owner lacks. */
  private Set<String> ignored(
      SortedMap<String, String> guest, SortedMap<String, String> own, LocalEndpoint endpoint) {
    SortedMap<String, String> merged = new TreeMap<>(own);
    merged.putAll(guest);
    Set<String> keys =
        new TreeSet<>(
            MetadataBudget.required(
                    merged,
                    control.policiesOf(endpoint.record()),
                    control.read(ServiceQueries::labelUses))
                .keySet());
    guest.keySet().stream().filter(key -> key.startsWith(WeftLabels.PREFIX)).forEach(keys::add);
    keys.removeIf(key -> !guest.containsKey(key) || guest.get(key).equals(own.get(key)));
    return keys;
  }

  /** Thread-safe. */
  public Optional<Problem> problem() {
    return problem;
  }
}
