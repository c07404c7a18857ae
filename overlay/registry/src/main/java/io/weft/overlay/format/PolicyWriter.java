package io.weft.overlay.format;

import static io.weft.overlay.format.NetworkPolicyWriter.scalar;

import io.weft.overlay.registry.ComposeSelector;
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
    return policy.kubernetes() ? NetworkPolicyWriter.write(policy) : write(policy, false);
  }

  /** One network's policies as a short file. Those in Weft's format share a document. */
  public static String file(List<Policy> policies) {
    List<String> documents = new ArrayList<>();
    policies.stream().filter(Policy::kubernetes).map(PolicyWriter::write).forEach(documents::add);
    String items =
        policies.stream()
            .filter(policy -> !policy.kubernetes())
            .map(policy -> "  - " + write(policy, true).indent(4).stripLeading())
            .collect(Collectors.joining());
    if (!items.isEmpty()) {
      documents.add(
          "network: %s\npolicies:\n%s".formatted(scalar(policies.getFirst().network()), items));
    }
    return String.join("---\n", documents);
  }

  private static String write(Policy policy, boolean listed) {
    List<String> lines = new ArrayList<>();
    lines.add("name: " + scalar(policy.name()));
    if (!listed) {
      lines.add("network: " + scalar(policy.network()));
    }
    if (policy.audit()) {
      lines.add("audit: true");
    }
    if (policy.reject()) {
      lines.add("reject: true");
    }
    if (!policy.directions().isEmpty()) {
      lines.add("select: " + selector(policy.select()));
    }
    policy
        .directions()
        .forEach((direction, rules) -> {
          boolean ingress = direction == PolicyDirection.INGRESS;
          List<String> items = rules.stream().map(r -> rule(r, ingress ? "from" : "to")).toList();
          addItems(lines, ingress ? "allow" : "egress", items, listed);
        });
    if (!policy.tests().isEmpty()) {
      addItems(
          lines, "tests", policy.tests().stream().map(AssertionFormat::write).toList(), listed);
    }
    return String.join("\n", lines) + "\n";
  }

  private static void addItems(
      List<String> lines, String key, List<String> items, boolean compact) {
    if (items.isEmpty() || (compact && items.size() == 1 && !items.getFirst().contains("\n"))) {
      lines.add(key + ": " + NetworkPolicyWriter.list(items.stream()));
    } else {
      lines.add(key + ":");
      items.forEach(item -> lines.add("  - " + item));
    }
  }

  /** Several names get a line each, so that a diff shows which one changed. */
  private static String rule(Policy.Rule rule, String selectorKey) {
    List<String> keys = new ArrayList<>();
    rule.selectors().forEach(labels -> keys.add(selectorKey + ": " + selector(labels)));
    if (rule.namesHost()) {
      keys.add(selectorKey + ": host");
    }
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

  static void addList(List<String> keys, String key, List<?> values) {
    if (!values.isEmpty()) {
      keys.add(
          key + ": " + NetworkPolicyWriter.list(values.stream().map(v -> scalar(v.toString()))));
    }
  }

  static String selector(LabelSelector selector) {
    return ComposeSelector.format(selector)
        .map(NetworkPolicyWriter::scalar)
        .orElseGet(() -> labels(selector));
  }

  private static String labels(LabelSelector selector) {
    return selector.labels().entrySet().stream()
        .map(label -> scalar(label.getKey()) + ": " + scalar(label.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
