package io.weft.runtimes.docker.containers;

import io.weft.collect.PersistentMap;
import io.weft.overlay.dns.EngineSandbox;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The engine's containers that matter to Weft, at one moment. {@link EngineFollower} makes it, and
 * the controllers are functions of it.
 *
 * @param signals when each container last got each signal, which the engine shows only as an event
 * @param complete false while the engine is down, and until its containers have been inspected. A
 *     partial table could have an application without its database
 */
public record ContainerTable(
    PersistentMap<String, Container> byId,
    PersistentMap<String, PersistentMap<String, Instant>> signals,
    boolean complete) {
  public static final ContainerTable EMPTY =
      new ContainerTable(PersistentMap.empty(), PersistentMap.empty(), false);

  public Collection<Container> all() {
    return byId.values();
  }

  /** The containers by Docker's endpoint ID. */
  Map<String, Container> byEndpoint() {
    Map<String, Container> index = new HashMap<>();
    all()
        .forEach(container ->
            container.aliases().keySet().forEach(endpoint -> index.put(endpoint, container)));
    return index;
  }

  /** The container whose network namespace this one runs in; empty if that is not in the table. */
  Optional<Container> namespaceOwner(Container container) {
    Container owner = container;
    for (int depth = 0;
        depth < byId.size() && owner != null && owner.carrier().isPresent();
        depth++) {
      String carrier = owner.carrier().orElseThrow();
      owner =
          byId.containsKey(carrier)
              ? byId.get(carrier)
              : all().stream()
                  .filter(other -> other.name().equals(carrier))
                  .findFirst()
                  .orElse(null);
    }
    return Optional.ofNullable(owner);
  }

  /**
   * Each sandbox's networks in search order, by namespace path. A name on a bridge can take
   * precedence over one on a Weft network.
   */
  public Map<String, EngineSandbox> sandboxes(List<InetAddress> defaultServers) {
    return NamedContainer.sandboxes(
        all().stream().map(Container::named).filter(named -> !named.endpoints().isEmpty()).toList(),
        defaultServers);
  }

  ContainerTable with(String id, @Nullable Container container) {
    return new ContainerTable(
        byId.with(id, container), container == null ? signals.without(id) : signals, complete);
  }

  ContainerTable signalled(String id, String signal, Instant time) {
    return new ContainerTable(
        byId,
        signals.with(id, signals.getOrDefault(id, PersistentMap.empty()).with(signal, time)),
        complete);
  }

  ContainerTable completed(boolean now) {
    return new ContainerTable(byId, signals, now);
  }
}
