package io.weft.overlay.labels;

import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services that {@code weft.service.*} labels call for. Only endpoints on admins define or keep
 * one; those on workers can only be backends.
 */
public final class LabelServices {
  public static final String NAME = "weft.service.name";

  private final RegistryView registry;
  private final Map<String, Service> existing = new TreeMap<>();
  private final Map<String, ServiceSpec> published = new TreeMap<>();
  private final Map<String, RegistryCommand> changes = new TreeMap<>();
  private final Set<String> abandoned = new TreeSet<>();
  private final List<Labelled.Rejection> rejections = new ArrayList<>();

  public LabelServices(RegistryView registry, List<Labelled> endpoints) {
    this.registry = registry;
    for (Service service : registry.services()) {
      existing.put(service.name(), service);
      if (service.isBalanced() && service.balancing().publishes()) {
        published.put(service.name(), service.balancing());
      }
      if (isOwned(service.name())) {
        abandoned.add(service.name());
      }
    }
    Map<String, List<Labelled>> byName = new TreeMap<>();
    for (Labelled source : endpoints) {
      if (source.network().labelServices()) {
        byName
            .computeIfAbsent(
                source.endpoint().labels().getOrDefault(NAME, ""), _ -> new ArrayList<>())
            .add(source);
      }
    }
    rejectUnused(endpoints);
    byName.forEach(this::resolve);
  }

  /** The creations and updates that are due, by service. */
  public Map<String, RegistryCommand> changes() {
    return changes;
  }

  /** The services that labels created and no longer name. */
  public Set<String> abandoned() {
    return abandoned;
  }

  public List<Labelled.Rejection> rejections() {
    return rejections;
  }

  private boolean isOwned(String name) {
    return ResourceId.LABELS.equals(registry.owners().get(ResourceId.service(name)));
  }

  /** Rejects a container's service labels unless at least one of its networks has opted in. */
  private void rejectUnused(List<Labelled> endpoints) {
    for (Labelled source :
        Labelled.oncePerContainer(
            endpoints.stream()
                .sorted(Comparator.comparing(e -> !e.network().labelServices()))
                .toList())) {
      if (!source.network().labelServices()) {
        reject(
            List.of(source),
            "its network takes no services from labels; run 'weft network update %s --label-services'"
                .formatted(source.network().name()));
      }
    }
  }

  private void resolve(String name, List<Labelled> sources) {
    Service current = existing.get(name);
    if (current != null && !isOwned(name)) {
      reject(
          sources,
          "service '%s' exists and does not come from labels; remove it, or use another name"
              .formatted(name));
      return;
    }
    Map<CreateService, List<Labelled>> definitions = new LinkedHashMap<>();
    List<Labelled> containers = onOneNetwork(sources, current);
    TrafficSplit split =
        containers.stream().flatMap(source -> splitOf(name, source)).findFirst().orElse(null);
    for (Labelled source : containers) {
      boolean joins = current != null && current.network().equals(source.network().name());
      if (joins && !source.isOnWorker()) {
        abandoned.remove(name);
      }
      try {
        CreateService wanted = read(name, source, split);
        if (wanted.spec() != null && !source.isOnWorker()) {
          definitions.computeIfAbsent(wanted, _ -> new ArrayList<>()).add(source);
        } else if (wanted.spec() != null && !matches(current, wanted)) {
          reject(
              List.of(source),
              "creating or changing service '%s' needs the admin role; run a replica with these labels on an admin%s"
                  .formatted(
                      name,
                      Objects.equals(wanted.spec().split(), split)
                          ? ""
                          : ". Until then, its split does not limit its traffic"));
        } else if (!joins) {
          reject(
              List.of(source),
              "nothing defines service '%s' on its network; add weft.service.ports"
                  .formatted(name));
        }
      } catch (IllegalArgumentException e) {
        reject(List.of(source), String.valueOf(e.getMessage()));
      }
    }
    // A failed host's labels must not block the replacements of its containers.
    definitions.values().removeIf(group -> group.stream().noneMatch(Labelled::live));
    definitions.forEach((wanted, group) -> {
      if (!matches(current, wanted)) {
        Optional<Labelled> rival =
            definitions.entrySet().stream()
                .filter(other -> !other.getKey().equals(wanted))
                .map(other -> other.getValue().getFirst())
                .findFirst();
        rival
            .map(other ->
                "%s defines service '%s' differently, or on another network".formatted(other, name))
            .or(() -> obstacle(current, wanted))
            .ifPresentOrElse(cause -> reject(group, cause), () -> accept(wanted));
      }
    });
  }

  /** Each container counts once: on the service's network, or else on the most shared one. */
  private static List<Labelled> onOneNetwork(List<Labelled> sources, @Nullable Service current) {
    Map<String, Integer> ranks = new TreeMap<>();
    sources.stream()
        .filter(source -> source.live() && !source.isOnWorker())
        .forEach(source -> ranks.merge(source.network().name(), -1, Integer::sum));
    if (current != null) {
      ranks.put(current.network(), Integer.MIN_VALUE);
    }
    return Labelled.oncePerContainer(
        sources.stream()
            .sorted(
                Comparator.comparingInt((Labelled e) -> ranks.getOrDefault(e.network().name(), 0))
                    .thenComparing(e -> e.network().name()))
            .toList());
  }

  private Optional<String> obstacle(@Nullable Service current, CreateService wanted) {
    if (current != null && !current.network().equals(wanted.network())) {
      return Optional.of(
          "service '%s' exists on network '%s'; use another name"
              .formatted(current.name(), current.network()));
    }
    ServiceSpec spec = Objects.requireNonNull(wanted.spec());
    return published.entrySet().stream()
        .filter(
            other -> !other.getKey().equals(wanted.name()) && other.getValue().sharesHostPort(spec))
        .findFirst()
        .map(other ->
            "service '%s' already publishes that port; choose another".formatted(other.getKey()));
  }

  private void accept(CreateService wanted) {
    changes.put(
        wanted.name(),
        existing.containsKey(wanted.name())
            ? new ServiceCommands.UpdateService(
                wanted.name(), Objects.requireNonNull(wanted.spec()))
            : wanted);
  }

  private static boolean matches(@Nullable Service current, CreateService wanted) {
    return current != null
        && current.network().equals(wanted.network())
        && Objects.equals(current.spec(), wanted.spec());
  }

  /**
   * The traffic split in an endpoint's labels. A canary alone can define it, so the running
   * replicas need not be replaced.
   */
  private Stream<TrafficSplit> splitOf(String name, Labelled source) {
    try {
      return source.live() && !source.isOnWorker()
          ? Optional.ofNullable(read(name, source, null).spec()).map(ServiceSpec::split).stream()
          : Stream.empty();
    } catch (IllegalArgumentException _) {
      return Stream.empty(); // resolve reports it
    }
  }

  /** The spec is null for an endpoint that only names its service. */
  private CreateService read(String name, Labelled source, @Nullable TrafficSplit defaultSplit) {
    Map<String, String> options = source.read(LabelGroup.SERVICE);
    options.remove("name");
    Refused badName = Refusals.label("service", name);
    if (badName != null) {
      throw new IllegalArgumentException(NAME + " is missing or invalid: " + badName.message());
    }
    for (String key : options.keySet()) {
      if (!ServiceOptions.KEYS.contains(key)) {
        throw new IllegalArgumentException(
            "unknown label weft.service.%s; use name, %s"
                .formatted(key, String.join(", ", ServiceOptions.KEYS)));
      }
    }
    if (!options.isEmpty() && !options.containsKey("ports")) {
      throw new IllegalArgumentException("weft.service.ports is missing; add one such as 80:8080");
    }

    if (!options.isEmpty() && defaultSplit != null) {
      options.putIfAbsent("split", defaultSplit.toString());
    }
    return new CreateService(
        name, source.network().name(), null, options.isEmpty() ? null : parse(name, options));
  }

  private static ServiceSpec parse(String name, Map<String, String> options) {
    try {
      return ServiceOptions.parse(new LabelSelector(new TreeMap<>(Map.of(NAME, name))), options);
    } catch (IllegalArgumentException e) {
      // The path of a health check may hold a token.
      String health = "'" + options.get("health") + "'";
      throw new IllegalArgumentException(
          String.valueOf(e.getMessage()).replace(health, "weft.service.health"), e);
    }
  }

  private void reject(List<Labelled> sources, String cause) {
    sources.forEach(source -> rejections.add(new Labelled.Rejection(source, cause)));
  }
}
