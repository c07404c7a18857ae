package io.weft.overlay.registry.policies;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks and adapts an operator's policy before it is proposed.
 *
 * @param podNetwork the name of Kubernetes' network, which only its nodes know
 */
public record PolicyAdmission(int featureLevel, @Nullable String podNetwork) {
  /** Why the policy could not work on its network. */
  public Optional<String> refusal(Policy policy) {
    if (policy.network().equals(podNetwork) && policy.restrictDns()) {
      return Optional.of(
          "Weft cannot restrict DNS on Kubernetes' network '%s', because pods use the cluster's DNS; deny port 53 in policy '%s' instead"
              .formatted(podNetwork, policy.name()));
    }
    return policy.network().equals(podNetwork) && policy.hasDomains()
        ? Optional.of(
            "domain rules do not work on Kubernetes' network '%s', because pods use the cluster's DNS; use 'cidr' in policy '%s'"
                .formatted(podNetwork, policy.name()))
        : Optional.empty();
  }

  /**
   * The form to store. Older hosts enforce egress by label and CIDR, but only as a NetworkPolicy.
   */
  public Policy storable(Policy policy) {
    boolean convert =
        !Capability.EGRESS_RULES.availableAt(featureLevel)
            && Capability.KUBERNETES_POLICIES.availableAt(featureLevel)
            && concerns(policy)
            && !policy.limitsNames()
            && !policy.reject()
            && !policy.filterPublished()
            && policy
                .rules()
                .flatMap(rule -> rule.ports().stream())
                .noneMatch(port -> port.protocol() == PortRange.Protocol.ICMP);
    return convert
        ? new Policy(
            policy.name(),
            policy.network(),
            policy.select(),
            policy.directions(),
            true,
            policy.audit())
        : policy;
  }

  /** False if every cluster stores the policy as it is. */
  public static boolean concerns(Policy policy) {
    return policy.directions().containsKey(PolicyDirection.EGRESS);
  }
}
