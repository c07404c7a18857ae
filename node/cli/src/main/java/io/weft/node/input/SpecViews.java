package io.weft.node.input;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PolicySpecView;
import io.weft.node.api.view.PolicySpecView.PolicyExpression;
import io.weft.node.api.view.PolicySpecView.PolicyIpBlock;
import io.weft.node.api.view.PolicySpecView.PolicySelector;
import io.weft.node.api.view.PolicySpecView.PolicySpecPeer;
import io.weft.node.api.view.PolicySpecView.PolicySpecRule;
import io.weft.node.api.view.PolicyView;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts Kubernetes policies to and from their API form. */
final class SpecViews {
  private SpecViews() {}

  static PolicySpecView view(Policy policy) {
    return new PolicySpecView(
        view(policy.select()),
        view(policy, PolicyDirection.INGRESS),
        view(policy, PolicyDirection.EGRESS));
  }

  private static @Nullable List<PolicySpecRule> view(Policy policy, PolicyDirection direction) {
    return ifPresent(
        policy.directions().get(direction),
        rules ->
            rules.stream()
                .map(rule ->
                    new PolicySpecRule(
                        rule.peers().stream().map(SpecViews::view).toList(), rule.portTexts()))
                .toList());
  }

  private static PolicySpecPeer view(PolicyPeer peer) {
    return switch (peer) {
      case PolicyPeer.Domain _, PolicyPeer.OwnHost _ ->
          throw new IllegalArgumentException("a NetworkPolicy cannot list a domain or the host");
      case PolicyPeer.Endpoints e ->
          new PolicySpecPeer(
              ifPresent(e.pods(), SpecViews::view),
              ifPresent(e.namespaces(), SpecViews::view),
              null);
      case PolicyPeer.Addresses(IpBlock block) ->
          new PolicySpecPeer(
              null,
              null,
              new PolicyIpBlock(
                  block.cidr().toString(),
                  block.except().stream().map(IpPrefix::toString).toList()));
    };
  }

  private static PolicySelector view(LabelSelector selector) {
    return new PolicySelector(
        selector.labels(),
        selector.expressions().stream()
            .map(e -> new PolicyExpression(e.key(), e.operator().toString(), e.values()))
            .toList());
  }

  static Policy policy(PolicyView request, PolicySpecView spec) {
    if (!List.of().equals(request.allow())
        || !spec.podSelector().matchLabels().equals(request.select())
        || (spec.ingress() == null && spec.egress() == null)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'spec' needs 'ingress' or 'egress', an empty 'allow', and its matchLabels as 'select'");
    }
    try {
      Map<PolicyDirection, List<Policy.Rule>> directions = new TreeMap<>();
      if (spec.ingress() != null) {
        directions.put(PolicyDirection.INGRESS, rules(spec.ingress()));
      }
      if (spec.egress() != null) {
        directions.put(PolicyDirection.EGRESS, rules(spec.egress()));
      }
      return new Policy(
          request.name(), request.network(), selector(spec.podSelector()), directions, true);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, "'spec': " + e.getMessage(), e);
    }
  }

  private static List<Policy.Rule> rules(List<PolicySpecRule> rules) {
    return rules.stream()
        .map(rule ->
            Policy.Rule.parse(rule.peers().stream().map(SpecViews::peer).toList(), rule.ports()))
        .toList();
  }

  private static PolicyPeer peer(PolicySpecPeer peer) {
    return PolicyPeer.of(
        ifPresent(peer.podSelector(), SpecViews::selector),
        ifPresent(peer.namespaceSelector(), SpecViews::selector),
        ifPresent(
            peer.ipBlock(),
            block ->
                new IpBlock(
                    IpPrefix.parseSubnet(block.cidr()),
                    block.except().stream().map(IpPrefix::parseSubnet).toList())));
  }

  private static LabelSelector selector(PolicySelector selector) {
    return new LabelSelector(
        selector.matchLabels(),
        selector.matchExpressions().stream()
            .map(e ->
                new LabelSelector.Expression(
                    e.key(), LabelSelector.Operator.parse(e.operator()), e.values()))
            .toList());
  }

  private static <A, B> @Nullable B ifPresent(@Nullable A value, Function<A, B> convert) {
    return value == null ? null : convert.apply(value);
  }
}
