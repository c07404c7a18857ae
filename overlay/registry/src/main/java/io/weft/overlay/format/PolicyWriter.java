package io.weft.overlay.format;

import static io.weft.overlay.format.NetworkPolicyWriter.scalar;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Writes a policy as YAML, in the format that it was written in. */
public final class PolicyWriter {
  private PolicyWriter() {}

  /** One document, without a separator. */
  public static String write(Policy policy) {
    if (policy.kubernetes()) {
      return NetworkPolicyWriter.write(policy);
    }
    List<String> lines = new ArrayList<>();
    lines.add("name: " + scalar(policy.name()));
    lines.add("network: " + scalar(policy.network()));
    if (policy.audit()) {
      lines.add("audit: true");
    }
    if (policy.reject()) {
      lines.add("reject: true");
    }
    if (policy.restrictDns()) {
      lines.add("restrictDns: true");
    }
    if (policy.filterPublished()) {
      lines.add("filterPublished: true");
    }
    lines.add("select: " + labels(policy.select()));
    policy
        .directions()
        .forEach(
            (direction, rules) -> {
              boolean ingress = direction == PolicyDirection.INGRESS;
              lines.add((ingress ? "allow:" : "egress:") + (rules.isEmpty() ? " []" : ""));
              rules.forEach(rule -> lines.add("  - " + rule(rule, ingress ? "from" : "to")));
            });
    return String.join("\n", lines) + "\n";
  }

  /** Several names get a line each, so that a diff shows which one changed. */
  private static String rule(Policy.Rule rule, String selectorKey) {
    List<String> keys = new ArrayList<>();
    rule.selectors().forEach(selector -> keys.add(selectorKey + ": " + labels(selector)));
    rule.blocks().forEach(block -> keys.add("cidr: " + scalar(block.toString())));
    List<String> names =
        rule.domains().map(DomainPeer::pattern).map(NetworkPolicyWriter::scalar).toList();
    if (!names.isEmpty()) {
      String separator = names.size() > 1 ? "\n      - " : " ";
      keys.add("domain:" + separator + String.join(separator, names));
    }
    addList(keys, "private", rule.privateRanges());
    addList(keys, "ports", rule.portTexts());
    return names.size() > 1 ? String.join("\n    ", keys) : "{" + String.join(", ", keys) + "}";
  }

  private static void addList(List<String> keys, String key, List<?> values) {
    if (!values.isEmpty()) {
      keys.add(
          key + ": " + NetworkPolicyWriter.list(values.stream().map(v -> scalar(v.toString()))));
    }
  }

  private static String labels(LabelSelector selector) {
    return selector.labels().entrySet().stream()
        .map(label -> scalar(label.getKey()) + ": " + scalar(label.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
