package io.weft.overlay.labels;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Expresses objects of Traefik's Docker provider in the terms of its HTTP provider. */
final class TraefikDocument {
  private static final String LOOP_HEADER = "X-Weft-Router";

  private final Map<TraefikName, SortedMap<String, Object>> objects = new LinkedHashMap<>();

  void put(TraefikName name, SortedMap<String, Object> options) {
    objects.put(name, options);
  }

  SortedMap<String, Object> get(TraefikName name) {
    return Objects.requireNonNull(objects.get(name));
  }

  /** Points references to {@code NAME@docker} at this provider, if it has that object. */
  void link(TraefikName name, Consumer<TraefikName> missing) {
    for (String path : List.of("service", "errors.service", "middlewares", "chain.middlewares")) {
      String kind = path.endsWith("service") ? TraefikName.SERVICES : TraefikName.MIDDLEWARES;
      UnaryOperator<Object> resolve =
          value -> resolve(name.sibling(kind, value.toString()), missing);
      get(name)
          .computeIfPresent(
              path,
              (_, value) ->
                  value instanceof List<?> list
                      ? list.stream().map(resolve).toList()
                      : resolve.apply(value));
    }
  }

  private String resolve(TraefikName reference, Consumer<TraefikName> missing) {
    TraefikName target = reference.sibling(reference.kind(), localName(reference.name()));
    if (objects.containsKey(target)) {
      return reference.name().replaceFirst("@docker$", "@http");
    }
    if (!target.name().contains("@")) {
      missing.accept(reference);
    }
    return reference.name();
  }

  static String localName(String reference) {
    return reference.replaceFirst("@(docker|http)$", "");
  }

  /**
   * A default rule on Traefik's own container would forward a request to itself forever. The HTTP
   * provider cannot turn on Traefik's guard against that, so this adds an equivalent.
   */
  void guardAgainstLoops(TraefikName router) {
    Map<String, Object> options = get(router);
    String rule = String.valueOf(options.get("rule"));
    String mark = Integer.toHexString(router.name().hashCode());
    TraefikName guard = router.sibling(TraefikName.MIDDLEWARES, router.name() + ".loop-guard");
    put(guard, new TreeMap<>(Map.of("headers.customrequestheaders." + LOOP_HEADER, mark)));
    List<Object> middlewares =
        new ArrayList<>((List<?>) options.getOrDefault("middlewares", List.of()));
    middlewares.add(guard.name());
    options.put("middlewares", middlewares);
    String matcher = "v2".equals(options.get("rulesyntax")) ? "Headers" : "Header";
    options.put("rule", "(%s) && !%s(`%s`, `%s`)".formatted(rule, matcher, LOOP_HEADER, mark));
    // The default priority is the rule's length.
    options.remove("priority", 0L);
    options.putIfAbsent("priority", rule.getBytes(StandardCharsets.UTF_8).length);
  }

  /** Maps, lists and values, to be written as JSON. */
  Object tree() {
    Map<String, Map<String, Map<String, Object>>> tree = new TreeMap<>();
    objects.forEach((name, options) ->
        tree.computeIfAbsent(name.protocol(), _ -> new TreeMap<>())
            .computeIfAbsent(name.kind(), _ -> new TreeMap<>())
            .put(name.name(), nest(options)));
    return tree;
  }

  private static Object nest(SortedMap<String, Object> paths) {
    SortedMap<String, Object> tree = new TreeMap<>();
    Map<String, SortedMap<String, Object>> children = new TreeMap<>();
    paths.forEach((path, value) -> {
      String[] parts = path.split("\\.|(?=\\[)", 2);
      if (parts.length == 1) {
        tree.put(path, value);
      } else {
        children.computeIfAbsent(parts[0], _ -> new TreeMap<>()).put(parts[1], value);
      }
    });
    children.forEach((key, below) -> tree.put(key, nest(below)));
    return !tree.isEmpty() && tree.keySet().stream().allMatch(key -> key.startsWith("["))
        ? List.copyOf(tree.values())
        : tree;
  }
}
