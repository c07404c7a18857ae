package io.weft.overlay.labels;

import io.weft.overlay.records.LabelGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A service discovery request from Prometheus or Traefik.
 *
 * @param networks empty for all
 * @param exclusive false if another instance or provider serves the remaining containers
 */
public record DiscoveryQuery(
    LabelGroup tool,
    List<String> networks,
    boolean exclusive,
    TraefikDefaultRule defaultRule,
    boolean allowEmptyServices,
    TraefikConstraints constraints) {

  /** Starts the tokens issued since 0.4.0. */
  public static final String TOKEN_PREFIX = "v2_";

  /**
   * An older token gets default routers only on request. Its containers had none, and one could
   * bypass the authentication of a router that is defined elsewhere.
   */
  public static DiscoveryQuery parse(
      LabelGroup tool, Map<String, List<String>> parameters, String token) {
    Map<String, List<String>> effective = new TreeMap<>(parameters);
    if (tool == LabelGroup.TRAEFIK && !token.startsWith(TOKEN_PREFIX)) {
      effective.putIfAbsent("defaultRule", List.of(""));
    }
    return parse(tool, effective);
  }

  /** Reads a URL's parameters, or throws {@link IllegalArgumentException}. */
  public static DiscoveryQuery parse(LabelGroup tool, Map<String, List<String>> parameters) {
    List<String> known =
        tool == LabelGroup.TRAEFIK
            ? List.of("network", "exclusive", "defaultRule", "allowEmptyServices", "constraints")
            : List.of("network", "exclusive");
    Map<String, String> given = new TreeMap<>();
    parameters.forEach((key, values) -> {
      if (!known.contains(key) || values.size() != 1) {
        throw new IllegalArgumentException(
            "use only these parameters, once each: " + String.join(", ", known));
      }
      given.put(key, values.getFirst());
    });
    String networks = given.get("network");
    if (networks != null && !networks.matches("[a-z0-9_.,-]+")) {
      throw new IllegalArgumentException("use network=NAME[,NAME...]");
    }
    return new DiscoveryQuery(
        tool,
        networks == null ? List.of() : List.of(networks.split(",", -1)),
        TraefikType.flag("exclusive", given.getOrDefault("exclusive", "true")),
        new TraefikDefaultRule(given.getOrDefault("defaultRule", TraefikDefaultRule.STANDARD)),
        TraefikType.flag("allowEmptyServices", given.getOrDefault("allowEmptyServices", "false")),
        new TraefikConstraints(given.getOrDefault("constraints", "")));
  }

  boolean covers(Labelled source) {
    return networks.isEmpty() || networks.contains(source.network().name());
  }
}
