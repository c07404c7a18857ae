package io.weft.overlay.registry.policies;

import io.weft.overlay.registry.Policy;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks an operator's policy before it is proposed.
 *
 * @param podNetwork the name of Kubernetes' network, which only its nodes know
 */
public record PolicyAdmission(@Nullable String podNetwork) {
  /** Why the policy could not work on its network. */
  public Optional<String> refusal(Policy policy) {
    return policy.network().equals(podNetwork) && policy.hasDomains()
        ? Optional.of(
            "domain rules do not work on Kubernetes' network '%s', because pods use the cluster's DNS; use 'cidr' in policy '%s'"
                .formatted(podNetwork, policy.name()))
        : Optional.empty();
  }

  /** False if every cluster admits the policy. */
  public static boolean concerns(Policy policy) {
    return policy.hasDomains();
  }
}
