package io.weft.node.resource.policies;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Policies between the API's words and the registry's. */
public final class PolicyViews {
  private PolicyViews() {}

  public static PolicyView view(Policy policy) {
    if (policy.kubernetes()) {
      return new PolicyView(
              policy.name(),
              policy.network(),
              policy.select().labels(),
              List.of(),
              SpecViews.view(policy))
          .withAudit(policy.audit());
    }
    return new PolicyView(
            policy.name(),
            policy.network(),
            policy.select().labels(),
            policy.rules().map(PolicyViews::view).toList())
        .withAudit(policy.audit());
  }

  private static PolicyRuleView view(Policy.Rule rule) {
    return new PolicyRuleView(
        rule.selectors().map(LabelSelector::labels).findFirst().orElse(null),
        rule.blocks().map(Object::toString).findFirst().orElse(null),
        rule.ports().isEmpty() ? null : rule.ports().stream().map(PortRange::toString).toList());
  }

  /**
   * What a request means; its JSON may say null anywhere.
   *
   * @throws ApiException of kind USAGE that says what does not fit
   */
  public static Policy policy(PolicyView request) {
    boolean audit = Objects.requireNonNullElse(request.audit(), false);
    if (request.spec() != null) {
      return SpecViews.policy(request, request.spec()).withAudit(audit);
    }
    List<Policy.Rule> rules = new ArrayList<>();
    for (PolicyRuleView rule : given(request.allow(), "the key 'allow'")) {
      String where = "rule " + (rules.size() + 1) + " of 'allow'";
      try {
        rules.add(rule(given(rule, where)));
      } catch (IllegalArgumentException e) {
        throw new ApiException(ErrorKind.USAGE, where + ": " + e.getMessage(), e);
      }
    }
    return new Policy(
            given(request.name(), "the key 'name'"),
            given(request.network(), "the key 'network'"),
            selector(given(request.select(), "the key 'select'")),
            rules)
        .withAudit(audit);
  }

  private static Policy.Rule rule(PolicyRuleView rule) {
    List<String> ports = rule.ports();
    if (ports != null && ports.isEmpty()) {
      throw new IllegalArgumentException(
          "'ports' is empty: list at least one port, or omit it to allow all");
    }
    return Policy.Rule.of(
        rule.from() == null ? null : selector(rule.from()),
        rule.cidr() == null ? null : IpPrefix.parseSubnet(rule.cidr()),
        ports == null
            ? List.of()
            : ports.stream().map(port -> PortRange.parse(given(port, "a port"))).toList());
  }

  private static LabelSelector selector(SortedMap<String, String> labels) {
    labels.forEach((key, value) -> given(value, "the value of label '" + key + "'"));
    return new LabelSelector(labels);
  }

  static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new ApiException(ErrorKind.USAGE, "the request is missing " + what);
    }
    return value;
  }
}
