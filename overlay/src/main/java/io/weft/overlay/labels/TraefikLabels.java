package io.weft.overlay.labels;

import io.weft.overlay.records.LabelGroup;
import io.weft.vxlan.desired.PortRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One endpoint's {@code traefik.*} labels, with the defaults of Traefik's Docker provider. Invalid
 * ones throw {@link IllegalArgumentException}.
 */
final class TraefikLabels {
  private static final Pattern KEY =
      Pattern.compile("(\\w+)\\.(\\w+)\\.([\\w-]+)((?:\\.[\\w-]+(?:\\[[0-9]])?)+)");
  private static final String SERVER = "loadbalancer.server.";

  /** A router, middleware or service. */
  record Name(String protocol, String kind, String name) {
    boolean isService() {
      return kind.equals("services");
    }

    @Override
    public String toString() {
      return String.join(".", "traefik", protocol, kind, name);
    }
  }

  final Labelled source;
  final boolean admitsWorkers;
  private final Map<Name, SortedMap<String, Object>> objects = new LinkedHashMap<>();

  TraefikLabels(Labelled source) {
    this.source = source;
    Map<String, String> labels = source.read(LabelGroup.TRAEFIK);
    admitsWorkers = flag(labels, "weft.workers");
    if (flag(labels, "enable")) {
      labels.keySet().removeAll(Set.of("enable", "docker.network", "weft.workers"));
      labels.forEach(this::add);
      List.copyOf(objects.keySet()).stream()
          .filter(name -> name.kind.equals("routers"))
          .forEach(this::completeRouter);
    }
  }

  private static boolean flag(Map<String, String> labels, String key) {
    return TraefikOptions.Type.FLAG
        .parse("traefik." + key, labels.getOrDefault(key, "false"))
        .equals(true);
  }

  private void add(String key, String text) {
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      throw unsupported(key);
    }
    Name name = new Name(lower(parts.group(1)), lower(parts.group(2)), parts.group(3));
    String option = lower(parts.group(4).substring(1));
    TraefikOptions.Type type =
        TraefikOptions.find(name.protocol + "." + name.kind, option)
            .orElseThrow(() -> unsupported(key));
    Object value = type.parse("traefik." + key, text);
    if (type != TraefikOptions.Type.SECTION || value.equals(true)) {
      objects
          .computeIfAbsent(name, _ -> new TreeMap<>())
          .put(option, type == TraefikOptions.Type.SECTION ? Map.of() : value);
    }
  }

  private static IllegalArgumentException unsupported(String key) {
    return new IllegalArgumentException(
        "traefik.%s is not a supported label; check its spelling, or use Traefik's file provider"
            .formatted(key));
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  /** A router without a service gets the container's only one, or else one of its own name. */
  private void completeRouter(Name router) {
    Map<String, Object> options = Objects.requireNonNull(objects.get(router));
    if (!router.protocol.equals("udp") && !options.containsKey("rule")) {
      throw new IllegalArgumentException(router + ".rule is missing");
    }
    if (options.containsKey("service")) {
      return;
    }
    List<Name> services =
        objects.keySet().stream()
            .filter(name -> name.isService() && name.protocol.equals(router.protocol))
            .toList();
    if (services.size() > 1) {
      throw new IllegalArgumentException(router + ".service must choose among several services");
    }
    Name service =
        services.isEmpty()
            ? new Name(router.protocol, "services", router.name)
            : services.getFirst();
    objects.putIfAbsent(service, new TreeMap<>());
    options.put("service", service.name);
  }

  Set<Name> names() {
    return objects.keySet();
  }

  /** The options on which all replicas must agree. */
  SortedMap<String, Object> shared(Name name) {
    SortedMap<String, Object> options = new TreeMap<>(Objects.requireNonNull(objects.get(name)));
    options.keySet().removeIf(key -> key.startsWith(SERVER));
    return options;
  }

  /** An endpoint as a server of a service, with the port, scheme and weight of these labels. */
  Map<String, Object> server(Name service, Labelled endpoint) {
    Map<String, Object> options = Objects.requireNonNull(objects.get(service));
    Map<String, Object> server = new TreeMap<>();
    Optional.ofNullable(options.get(SERVER + "weight"))
        .ifPresent(weight -> server.put("weight", weight));
    Object url = options.get(SERVER + "url");
    if (url != null) {
      server.put("url", url);
      return server;
    }
    String address =
        endpoint.address(
            Objects.toString(options.get(SERVER + "port"), null),
            service.protocol.equals("udp") ? PortRange.Protocol.UDP : PortRange.Protocol.TCP,
            service + "." + SERVER + "port");
    if (service.protocol.equals("http")) {
      server.put("url", options.getOrDefault(SERVER + "scheme", "http") + "://" + address);
    } else {
      server.put("address", address);
    }
    return server;
  }
}
