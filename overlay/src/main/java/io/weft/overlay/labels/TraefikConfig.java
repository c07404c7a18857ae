package io.weft.overlay.labels;

import io.weft.overlay.records.LabelGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Merges endpoints' labels into a configuration for Traefik's HTTP provider. Workers define
 * nothing, because any rule or priority could attract another router's requests.
 */
public final class TraefikConfig {
  private final TraefikDocument document = new TraefikDocument();
  private final List<Labelled.Rejection> rejections = new ArrayList<>();

  /** The containers that agree on each object, the defining admin first. */
  private final Map<TraefikName, List<TraefikContainer>> accepted = new LinkedHashMap<>();

  public TraefikConfig(List<Labelled> endpoints, DiscoveryQuery query) {
    Map<TraefikName, List<TraefikContainer>> byName = new LinkedHashMap<>();
    for (Labelled source : DiscoveryLabels.select(endpoints, query, rejections::add)) {
      try {
        if (!query.constraints().matches(source.endpoint().labels())) {
          var _ = source.read(LabelGroup.TRAEFIK); // reports labels that were too large to gossip
          if (query.exclusive()) {
            rejections.add(
                new Labelled.Rejection(source, "the discovery URL's constraints exclude it"));
          }
          continue;
        }
        TraefikContainer container = new TraefikContainer(source, query);
        container.omissions.forEach(cause -> reject(container, cause));
        container
            .names()
            .forEach(name -> byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(container));
      } catch (IllegalArgumentException e) {
        rejections.add(new Labelled.Rejection(source, String.valueOf(e.getMessage())));
      }
    }
    byName.forEach(this::merge);
    accepted.forEach((name, members) -> document.put(name, options(name, members)));
    List.copyOf(accepted.keySet()).stream().filter(TraefikName::isRouter).forEach(this::keepApart);
    accepted.forEach((name, members) -> link(name, members.getFirst(), query));
  }

  /** Maps, lists and values, to be written as JSON. */
  public Object document() {
    return document.tree();
  }

  public List<Labelled.Rejection> rejections() {
    return rejections;
  }

  private void merge(TraefikName name, List<TraefikContainer> all) {
    List<TraefikContainer> admins =
        preferLive(all.stream().filter(c -> !c.source.isOnWorker()).toList());
    if (admins.isEmpty()) {
      all.forEach(worker -> reject(worker, "defining " + name + " needs the admin role"));
      return;
    }
    TraefikContainer first = admins.getFirst();
    Optional<TraefikContainer> rival =
        admins.stream().filter(other -> !other.agrees(name, first)).findFirst();
    if (rival.isPresent()) {
      admins.forEach(admin ->
          reject(
              admin,
              "%s is left out, because %s and %s define it differently"
                  .formatted(name, first.source, rival.get().source)));
      return;
    }
    List<TraefikContainer> members = new ArrayList<>(admins);
    for (TraefikContainer other : all) {
      if (!other.source.isOnWorker()) {
        if (first.source.live() && !other.source.live() && other.agrees(name, first)) {
          members.add(other);
        }
      } else if (!other.agrees(name, first)) {
        reject(other, "changing " + name + " needs the admin role");
      } else if (name.isService()
          && admins.stream()
              .noneMatch(admin ->
                  admin.admitsWorkers && admin.source.network().equals(other.source.network()))) {
        reject(
            other,
            "%s admits no workers on this network; set traefik.weft.workers=true on an admin's replica"
                .formatted(name));
      } else {
        members.add(other);
      }
    }
    accepted.put(name, members);
  }

  private SortedMap<String, Object> options(TraefikName name, List<TraefikContainer> members) {
    TraefikContainer admin = members.getFirst();
    SortedMap<String, Object> options = admin.shared(name);
    if (name.isService()) {
      Map<Object, Map<String, Object>> servers = new LinkedHashMap<>();
      for (TraefikContainer member : preferLive(members.stream().filter(c -> c.ready).toList())) {
        try {
          Map<String, Object> server =
              (member.source.isOnWorker() ? admin : member).server(name, member.source);
          servers.putIfAbsent(
              String.valueOf(server.get(name.isHttp() ? "url" : "address")), server);
        } catch (IllegalArgumentException e) {
          reject(member, String.valueOf(e.getMessage()));
        }
      }
      options.put("loadbalancer.servers", List.copyOf(servers.values()));
    }
    return options;
  }

  /**
   * Container and project names are unique only on one host, so a default service name can stand
   * for unrelated applications. A router then gets only the servers on hosts that define it too.
   */
  private void keepApart(TraefikName router) {
    List<TraefikContainer> owners = accepted.getOrDefault(router, List.of());
    TraefikName service =
        router.sibling(
            TraefikName.SERVICES,
            TraefikDocument.localName(owners.getFirst().text(router, "service")));
    List<TraefikContainer> all = accepted.getOrDefault(service, List.of());
    if (!all.contains(owners.getFirst())) {
      return;
    }
    boolean named = !owners.getFirst().implicit.contains(service);
    var hosts = owners.stream().map(c -> c.source.host().id()).collect(Collectors.toSet());
    List<TraefikContainer> own =
        all.stream()
            .filter(c ->
                hosts.contains(c.source.host().id())
                    || (named && !c.implicit.contains(service))
                    || (c.source.isOnWorker()
                        && c.names().stream().noneMatch(TraefikName::isRouter)))
            .sorted(Comparator.comparing(c -> c.source.isOnWorker()))
            .toList();
    if (own.size() < all.size()) {
      // No label can define a name with a dot.
      TraefikName separate = service.sibling(service.kind(), service.name() + "." + router.name());
      accepted.put(separate, own);
      document.put(separate, options(service, own));
      document.get(router).put("service", separate.name());
    }
  }

  private void link(TraefikName name, TraefikContainer definer, DiscoveryQuery query) {
    document.link(
        name,
        missing -> {
          if (query.exclusive() || !missing.name().endsWith("@docker")) {
            reject(
                definer, "%s uses %s, which no listed container defines".formatted(name, missing));
          }
        });
    if (name.isRouter() && definer.implicit.contains(name)) {
      document.guardAgainstLoops(name);
    }
  }

  /**
   * The containers on live hosts, or all if there are none, since only a failed host's agent may
   * have stopped.
   */
  private static List<TraefikContainer> preferLive(List<TraefikContainer> all) {
    List<TraefikContainer> live = all.stream().filter(c -> c.source.live()).toList();
    return live.isEmpty() ? all : live;
  }

  private void reject(TraefikContainer container, String cause) {
    rejections.add(new Labelled.Rejection(container.source, cause));
  }
}
