package io.weft.overlay.labels;

import io.weft.overlay.labels.TraefikLabels.Name;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges endpoints' labels into a configuration for Traefik's HTTP provider. Workers define
 * nothing, because any rule or priority could attract another router's requests.
 */
public final class TraefikConfig {
  /** By dotted path. */
  private final SortedMap<String, Object> options = new TreeMap<>();

  private final List<Labelled.Rejection> rejections = new ArrayList<>();

  public TraefikConfig(List<Labelled> endpoints) {
    Map<Name, List<TraefikLabels>> byName = new LinkedHashMap<>();
    for (Labelled source :
        Labelled.oncePerContainer(
            endpoints.stream().filter(TraefikConfig::isOnChosenNetwork).toList())) {
      try {
        TraefikLabels labels = new TraefikLabels(source);
        labels
            .names()
            .forEach(name -> byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(labels));
      } catch (IllegalArgumentException e) {
        rejections.add(new Labelled.Rejection(source, String.valueOf(e.getMessage())));
      }
    }
    byName.forEach(this::merge);
  }

  /** Maps, lists and values, to be written as JSON. */
  public Object document() {
    return nest(options);
  }

  public List<Labelled.Rejection> rejections() {
    return rejections;
  }

  private static boolean isOnChosenNetwork(Labelled source) {
    String network = source.network().name();
    return source
        .endpoint()
        .labels()
        .getOrDefault("traefik.docker.network", network)
        .equalsIgnoreCase(network);
  }

  private void merge(Name name, List<TraefikLabels> all) {
    List<TraefikLabels> admins =
        preferLive(all.stream().filter(labels -> !labels.source.isOnWorker()).toList());
    if (admins.isEmpty()) {
      all.forEach(worker -> reject(worker, "defining " + name + " needs the admin role"));
      return;
    }
    TraefikLabels first = admins.getFirst();
    SortedMap<String, Object> shared = first.shared(name);
    Optional<TraefikLabels> rival =
        admins.stream().filter(other -> !other.shared(name).equals(shared)).findFirst();
    if (rival.isPresent()) {
      admins.forEach(
          admin ->
              reject(
                  admin,
                  "%s is left out, because %s and %s define it differently"
                      .formatted(name, first.source, rival.get().source)));
      return;
    }
    List<TraefikLabels> members = new ArrayList<>(admins);
    for (TraefikLabels worker :
        all.stream().filter(labels -> labels.source.isOnWorker()).toList()) {
      if (!worker.shared(name).equals(shared)) {
        reject(worker, "changing " + name + " needs the admin role");
      } else if (name.isService()
          && admins.stream()
              .noneMatch(
                  admin ->
                      admin.admitsWorkers
                          && admin.source.network().equals(worker.source.network()))) {
        reject(
            worker,
            "%s admits no workers on this network; set traefik.weft.workers=true on an admin's replica"
                .formatted(name));
      } else {
        members.add(worker);
      }
    }
    if (name.isService()) {
      addServers(name, first, preferLive(members), shared);
    }
    shared.forEach(
        (key, value) ->
            options.put(String.join(".", name.protocol(), name.kind(), name.name(), key), value));
  }

  private void addServers(
      Name service,
      TraefikLabels admin,
      List<TraefikLabels> members,
      Map<String, Object> settings) {
    Set<Map<String, Object>> servers = new LinkedHashSet<>();
    for (TraefikLabels member : members) {
      try {
        servers.add((member.source.isOnWorker() ? admin : member).server(service, member.source));
      } catch (IllegalArgumentException e) {
        reject(member, String.valueOf(e.getMessage()));
      }
    }
    if (!servers.isEmpty()) {
      settings.put("loadbalancer.servers", List.copyOf(servers));
    }
  }

  /** A failed host is the last resort: only its agent may have stopped. */
  private static List<TraefikLabels> preferLive(List<TraefikLabels> all) {
    List<TraefikLabels> live = all.stream().filter(labels -> labels.source.live()).toList();
    return live.isEmpty() ? all : live;
  }

  private void reject(TraefikLabels labels, String cause) {
    rejections.add(new Labelled.Rejection(labels.source, cause));
  }

  private static Object nest(SortedMap<String, Object> paths) {
    SortedMap<String, Object> tree = new TreeMap<>();
    Map<String, SortedMap<String, Object>> children = new TreeMap<>();
    paths.forEach(
        (path, value) -> {
          String[] parts = path.split("\\.|(?=\\[)", 2);
          if (parts.length == 1) {
            tree.put(path, value);
          } else {
            children.computeIfAbsent(parts[0], _ -> new TreeMap<>()).put(parts[1], value);
          }
        });
    children.forEach((key, below) -> tree.put(key, nest(below)));
    return !tree.isEmpty() && tree.firstKey().startsWith("[") ? List.copyOf(tree.values()) : tree;
  }
}
