package io.weft.lab.acceptance.policy;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * NetworkPolicy as the Kubernetes API reference describes it, evaluated on the manifests' JSON. It
 * shares no code with Weft.
 */
final class SpecOracle {
  /** {@code ports} maps a name to a protocol and number, as in TCP/80. */
  record Workload(
      Map<String, String> labels, Map<String, String> namespaceLabels, Map<String, String> ports) {}

  record Connection(
      Workload from,
      InetAddress source,
      Workload to,
      InetAddress destination,
      String protocol,
      int port) {}

  private SpecOracle() {}

  static boolean allows(List<JsonNode> specs, Connection c) {
    return allows(specs, c, true) && allows(specs, c, false);
  }

  private static boolean allows(List<JsonNode> specs, Connection c, boolean ingress) {
    List<JsonNode> isolating =
        specs.stream()
            .filter(spec ->
                affects(spec, ingress)
                    && selects(spec.path("podSelector"), (ingress ? c.to() : c.from()).labels()))
            .toList();
    return isolating.isEmpty()
        || isolating.stream()
            .flatMap(spec -> spec.path(ingress ? "ingress" : "egress").valueStream())
            .anyMatch(rule ->
                emptyOrAny(rule.path("ports"), port -> matchesPort(port, c))
                    && (ingress
                        ? emptyOrAny(
                            rule.path("from"), peer -> matchesPeer(peer, c.from(), c.source()))
                        : emptyOrAny(
                            rule.path("to"), peer -> matchesPeer(peer, c.to(), c.destination()))));
  }

  private static boolean affects(JsonNode spec, boolean ingress) {
    JsonNode types = spec.path("policyTypes");
    return types.isEmpty()
        ? ingress || !spec.path("egress").isEmpty()
        : types
            .valueStream()
            .anyMatch(type -> type.asString().equals(ingress ? "Ingress" : "Egress"));
  }

  private static boolean emptyOrAny(JsonNode list, Predicate<JsonNode> test) {
    return list.isEmpty() || list.valueStream().anyMatch(test);
  }

  private static boolean matchesPort(JsonNode entry, Connection c) {
    JsonNode port = entry.path("port");
    if (!entry.path("protocol").asString("TCP").equals(c.protocol())) {
      return false;
    }
    if (port.isString()) {
      return (c.protocol() + "/" + c.port()).equals(c.to().ports().get(port.asString()));
    }
    return port.isMissingNode()
        || (port.asInt() <= c.port() && c.port() <= entry.path("endPort").asInt(port.asInt()));
  }

  private static boolean matchesPeer(JsonNode peer, Workload workload, InetAddress address) {
    if (peer.has("ipBlock")) {
      return inside(peer.at("/ipBlock/cidr"), address)
          && peer.at("/ipBlock/except").valueStream().noneMatch(cidr -> inside(cidr, address));
    }
    return selects(peer.path("podSelector"), workload.labels())
        && selects(peer.path("namespaceSelector"), workload.namespaceLabels());
  }

  private static boolean inside(JsonNode cidr, InetAddress address) {
    String[] parts = cidr.asString().split("/", -1);
    byte[] base = InetAddress.ofLiteral(parts[0]).getAddress();
    return base.length == address.getAddress().length
        && new BigInteger(1, base).xor(new BigInteger(1, address.getAddress())).bitLength()
            <= base.length * 8 - Integer.parseInt(parts[1]);
  }

  private static boolean selects(JsonNode selector, Map<String, String> labels) {
    return selector.path("matchLabels").properties().stream()
            .allMatch(label -> label.getValue().asString().equals(labels.get(label.getKey())))
        && selector
            .path("matchExpressions")
            .valueStream()
            .allMatch(
                expression -> holds(expression, labels.get(expression.path("key").asString())));
  }

  private static boolean holds(JsonNode expression, @Nullable String value) {
    boolean listed =
        expression.path("values").valueStream().anyMatch(each -> each.asString().equals(value));
    return switch (expression.path("operator").asString()) {
      case "In" -> listed;
      case "NotIn" -> !listed;
      case "Exists" -> value != null;
      default -> value == null;
    };
  }
}
