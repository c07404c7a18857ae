package io.weft.overlay.labels;

import static io.weft.overlay.labels.TraefikName.ROUTERS;
import static io.weft.overlay.labels.TraefikName.SERVICES;

import io.weft.overlay.input.InputText;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The Traefik configuration that one container defines, with the defaults of Traefik's Docker
 * provider. Throws {@link IllegalArgumentException} where that provider leaves out the whole
 * container.
 */
final class TraefikContainer {
  private static final String BALANCER = "loadbalancer";
  private static final String SERVER = BALANCER + ".server.";

  final Labelled source;
  final boolean admitsWorkers;
  final boolean ready;

  /** Why parts of the container's configuration have no effect. */
  final List<String> omissions = new ArrayList<>();

  /** Services with the default name, and routers with the default rule. */
  final Set<TraefikName> implicit = new LinkedHashSet<>();

  private final Map<TraefikName, SortedMap<String, Object>> objects;
  private final String defaultName;
  private final String defaultRule;

  TraefikContainer(Labelled source, DiscoveryQuery query) {
    this.source = source;
    TraefikLabels labels = new TraefikLabels(source);
    objects = labels.objects;
    admitsWorkers = labels.flag("weft.workers");
    defaultName = defaultName(source);
    defaultRule = query.defaultRule().apply(defaultName, source.endpoint().name());
    String state =
        WeftLabels.isDraining(source.endpoint().labels())
            ? WeftLabels.DRAINING
            : source.endpoint().labels().get(DiscoveryLabels.STATE);
    ready = state == null;
    if (state != null && !state.equals(WeftLabels.DRAINING)) {
      omissions.add("it gets no requests while it is " + InputText.excerpt(state));
    }
    if (!labels.flag("enable")
        || !(ready
            || (query.allowEmptyServices() && !DiscoveryLabels.PAUSED.equals(state))
            || labels.flag("docker.allownonrunning"))) {
      objects.clear();
      return;
    }
    labels.ignored.removeIf(query.constraints().keys()::contains);
    if (!labels.ignored.isEmpty()) {
      omissions.add(
          "Traefik ignores "
              + labels.ignored.getFirst()
              + (labels.ignored.size() > 1 ? " and " + (labels.ignored.size() - 1) + " more" : ""));
    }
    boolean tcpOrUdp = false;
    for (String protocol : List.of("tcp", "udp")) {
      if (!names(protocol, ROUTERS).isEmpty() || !names(protocol, SERVICES).isEmpty()) {
        tcpOrUdp = true;
        complete(protocol);
      }
    }
    if (!tcpOrUdp || names().stream().anyMatch(TraefikName::isHttp)) {
      complete("http");
    }
  }

  private static String defaultName(Labelled source) {
    String service = source.endpoint().labels().getOrDefault(LabelGroup.COMPOSE_SERVICE, "");
    String project = source.endpoint().labels().getOrDefault(LabelGroup.COMPOSE_PROJECT, "");
    String name =
        TraefikDefaultRule.normalize(
            service.isEmpty() || project.isEmpty()
                ? source.endpoint().name()
                : service + "-" + project);
    TraefikType.TEXT.parse("its name", name + source.endpoint().name());
    return name.isEmpty() || name.length() > RecordLimits.MAX_TEXT ? source.endpoint().id() : name;
  }

  private void complete(String protocol) {
    if (names(protocol, SERVICES).isEmpty() && needsService(protocol)) {
      TraefikName service = new TraefikName(protocol, SERVICES, defaultName);
      objects.put(service, new TreeMap<>(Map.of(SERVER + "port", "")));
      implicit.add(service);
    }
    List<TraefikName> services = names(protocol, SERVICES);
    if (!source.isOnWorker()) {
      services.forEach(this::check);
      if (protocol.equals("http")
          && services.size() == 1
          && names(protocol, ROUTERS).isEmpty()
          && !defaultRule.isEmpty()) {
        objects.put(new TraefikName(protocol, ROUTERS, defaultName), new TreeMap<>());
      }
    }
    names(protocol, ROUTERS).forEach(router -> completeRouter(router, services));
  }

  /**
   * Whether the container needs a default service. Unlike in Traefik, a container that serves
   * nothing itself needs no port.
   */
  private boolean needsService(String protocol) {
    return !source.endpoint().ports().isEmpty()
        || objects.isEmpty()
        || names(protocol, ROUTERS).stream().anyMatch(router -> text(router, "service").isEmpty());
  }

  private void check(TraefikName service) {
    if (options(service).keySet().stream().noneMatch(path -> path.startsWith(BALANCER))) {
      throw new IllegalArgumentException(
          service + " needs a loadbalancer; define other kinds in Traefik's file provider");
    }
    if (ready) {
      var _ = server(service, source);
    }
  }

  private void completeRouter(TraefikName router, List<TraefikName> services) {
    if (router.isHttp() && text(router, "rule").isEmpty()) {
      options(router).put("rule", defaultRule);
      implicit.add(router);
    }
    if (text(router, "service").isEmpty() && services.size() == 1) {
      options(router).put("service", services.getFirst().name());
    }
    if (!router.protocol().equals("udp") && text(router, "rule").isEmpty()) {
      omissions.add(router + ".rule is missing");
      objects.remove(router);
    } else if (text(router, "service").isEmpty()) {
      omissions.add(router + ".service must choose among several services");
      objects.remove(router);
    }
  }

  Set<TraefikName> names() {
    return objects.keySet();
  }

  private List<TraefikName> names(String protocol, String kind) {
    return names().stream()
        .filter(name -> name.protocol().equals(protocol) && name.kind().equals(kind))
        .toList();
  }

  private SortedMap<String, Object> options(TraefikName name) {
    return Objects.requireNonNull(objects.get(name));
  }

  String text(TraefikName name, String path) {
    return options(name).getOrDefault(path, "").toString();
  }

  /** The options on which all replicas must agree. */
  SortedMap<String, Object> shared(TraefikName name) {
    SortedMap<String, Object> options = new TreeMap<>(options(name));
    options.keySet().removeIf(key -> key.startsWith(SERVER));
    return options;
  }

  boolean agrees(TraefikName name, TraefikContainer other) {
    return shared(name).equals(other.shared(name)) || meaning(name).equals(other.meaning(name));
  }

  /** The sections that are on, and the options that differ from their defaults. */
  private Map<String, Object> meaning(TraefikName name) {
    Map<String, Object> meaning = new TreeMap<>();
    shared(name)
        .forEach((path, value) -> {
          TraefikOptions.Option option = TraefikOptions.find(name, path).orElseThrow().getValue();
          if (!option.isDefault(value)) {
            meaning.put(path, option.type().meaning(value));
          }
          for (int dot = path.indexOf('.'); dot > 0; dot = path.indexOf('.', dot + 1)) {
            meaning.put(path.substring(0, dot), Map.of());
          }
        });
    meaning.keySet().removeAll(Set.of(BALANCER, BALANCER + ".responseforwarding")); // always on
    return meaning;
  }

  /** An endpoint as a server of a service, with the port, scheme and weight of these labels. */
  Map<String, Object> server(TraefikName service, Labelled endpoint) {
    Map<String, Object> server = new TreeMap<>();
    options(service)
        .subMap(SERVER, SERVER + Character.MAX_VALUE)
        .forEach((path, value) -> server.put(path.substring(SERVER.length()), value));
    String port = Objects.toString(server.remove("port"), "");
    String scheme = Objects.toString(server.remove("scheme"), "");
    String prefix = service + "." + SERVER;
    if (text(service, SERVER + "url").isEmpty()) {
      String address = endpoint.address(port.isEmpty() ? null : port, _ -> true, prefix + "port");
      if (service.isHttp()) {
        server.put("url", (scheme.isEmpty() ? "http" : scheme) + "://" + address);
      } else {
        server.put("address", address);
      }
    } else if (!port.isEmpty() || !scheme.isEmpty()) {
      throw new IllegalArgumentException(prefix + "url excludes port and scheme; remove those");
    }
    return server;
  }
}
