package io.weft.overlay.format;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the YAML that {@link NetworkPolicyReader} reads. */
public final class NetworkPolicyWriter {
  /** Text that no YAML version takes for a number, a boolean or null. */
  private static final Pattern PLAIN =
      Pattern.compile("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)[a-z][a-z0-9._/-]*");

  private NetworkPolicyWriter() {}

  /**
   * One document, without a separator.
   *
   * @throws IllegalArgumentException if a rule lists ICMP, which NetworkPolicy cannot express
   */
  public static String write(Policy policy) {
    List<String> lines = new ArrayList<>();
    lines.add("apiVersion: networking.k8s.io/v1");
    lines.add("kind: NetworkPolicy");
    lines.add(
        "metadata: {name: %s, namespace: %s%s}"
            .formatted(scalar(policy.name()), scalar(policy.network()), annotations(policy)));
    lines.add("spec:");
    lines.add("  podSelector: " + selector(policy.select()));
    lines.add(
        "  policyTypes: "
            + list(
                policy.directions().keySet().stream()
                    .map(d -> d == PolicyDirection.INGRESS ? "Ingress" : "Egress")));
    policy
        .directions()
        .forEach((direction, rules) -> {
          if (!rules.isEmpty()) {
            lines.add("  " + direction + ":");
          }
          rules.forEach(rule -> addRule(lines, direction, rule));
        });
    return String.join("\n", lines) + "\n";
  }

  private static String annotations(Policy policy) {
    return policy.audit() ? ", annotations: {" + NetworkPolicyReader.AUDIT + ": \"true\"}" : "";
  }

  private static void addRule(List<String> lines, PolicyDirection direction, Policy.Rule rule) {
    lines.add(
        (direction == PolicyDirection.INGRESS ? "    - from:" : "    - to:")
            + (rule.peers().isEmpty() ? " []" : ""));
    rule.peers().forEach(peer -> lines.add("        - " + peer(peer)));
    if (rule.portCount() > 0) {
      lines.add(
          "      ports: "
              + list(
                  Stream.concat(
                      rule.ports().stream().map(NetworkPolicyWriter::range),
                      rule.namedPorts().stream()
                          .map(named -> port(named.protocol(), scalar(named.name()))))));
    }
  }

  private static String range(PortRange range) {
    return port(
        range.protocol(),
        range.first() + (range.last() == range.first() ? "" : ", endPort: " + range.last()));
  }

  private static String port(PortRange.Protocol protocol, String port) {
    if (protocol == PortRange.Protocol.ICMP) {
      throw new IllegalArgumentException(
          "a NetworkPolicy cannot list icmp; use Weft's short format");
    }
    return "{protocol: " + protocol.name() + ", port: " + port + "}";
  }

  private static String peer(PolicyPeer peer) {
    return switch (peer) {
      case PolicyPeer.Domain _, PolicyPeer.OwnHost _ ->
          throw new IllegalArgumentException("a NetworkPolicy cannot list a domain or the host");
      case PolicyPeer.Endpoints e ->
          Stream.concat(
                  Stream.ofNullable(e.pods()).map(pods -> "podSelector: " + selector(pods)),
                  Stream.ofNullable(e.namespaces())
                      .map(all -> "namespaceSelector: " + selector(all)))
              .collect(Collectors.joining("\n          "));
      case PolicyPeer.Addresses(IpBlock block) ->
          "ipBlock: {cidr: %s%s}"
              .formatted(scalar(block.cidr().toString()), optionalList("except", block.except()));
    };
  }

  private static String selector(LabelSelector selector) {
    List<String> parts = new ArrayList<>();
    if (!selector.labels().isEmpty()) {
      parts.add(
          selector.labels().entrySet().stream()
              .map(label -> scalar(label.getKey()) + ": " + scalar(label.getValue()))
              .collect(Collectors.joining(", ", "matchLabels: {", "}")));
    }
    if (!selector.expressions().isEmpty()) {
      parts.add(
          "matchExpressions: "
              + list(selector.expressions().stream().map(NetworkPolicyWriter::expression)));
    }
    return "{" + String.join(", ", parts) + "}";
  }

  private static String expression(LabelSelector.Expression e) {
    return "{key: %s, operator: %s%s}"
        .formatted(scalar(e.key()), e.operator(), optionalList("values", e.values()));
  }

  private static String optionalList(String key, List<?> values) {
    return values.isEmpty()
        ? ""
        : ", " + key + ": " + list(values.stream().map(value -> scalar(value.toString())));
  }

  static String list(Stream<String> items) {
    return items.collect(Collectors.joining(", ", "[", "]"));
  }

  /** Quotes text unless it is safe as it is. */
  public static String scalar(String text) {
    return PLAIN.matcher(text).matches()
        ? text
        : text.codePoints()
            .mapToObj(NetworkPolicyWriter::escape)
            .collect(Collectors.joining("", "\"", "\""));
  }

  private static String escape(int c) {
    return c < ' ' || c > '~' || c == '"' || c == '\\'
        ? "\\U%08x".formatted(c)
        : Character.toString(c);
  }
}
