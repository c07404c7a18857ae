package io.weft.overlay.registry.policies;

import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.codec.PolicyCodec;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rules for network policies. */
public final class PolicyRules {
  private static final Pattern KUBERNETES_NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,252}");

  private PolicyRules() {}

  static CommandResult apply(RegistryData data, Policy policy) {
    Refused bad = check(policy);
    if (bad != null) {
      return bad;
    }
    if (data.networks.named(policy.network()) == null) {
      return Refusals.noNetwork(policy.network());
    }
    // The same name in the same network is the same policy, whatever its format.
    Policy former =
        data.policies.containsKey(policy.id())
            ? data.policies.get(policy.id())
            : data.policies.values().stream()
                .filter(p -> p.network().equals(policy.network()) && p.name().equals(policy.name()))
                .findFirst()
                .orElse(null);
    if (former != null && !former.network().equals(policy.network())) {
      // A file that was copied for another network must not open the first one's endpoints.
      return new Refused(
          RefusalCode.CONFLICT,
          "network '%s' has a policy '%s'; choose another name, or remove that one first"
              .formatted(former.network(), former.name()));
    }
    if (former == null && data.policies.size() >= RegistryLimits.MAX_POLICIES) {
      return new Refused(
          RefusalCode.LIMIT,
          "there are " + data.policies.size() + " policies already; remove one first");
    }
    int ports =
        ports(policy)
            + data.policies.values().stream()
                .filter(
                    p -> p.network().equals(policy.network()) && !p.name().equals(policy.name()))
                .mapToInt(PolicyRules::ports)
                .sum();
    if (ports > RegistryLimits.MAX_NETWORK_PORTS) {
      return new Refused(
          RefusalCode.LIMIT,
          "the policies of network '%s' would have %s ports or ranges, and may have %s; join ports into ranges, or remove rules"
              .formatted(policy.network(), ports, RegistryLimits.MAX_NETWORK_PORTS));
    }
    if (former != null && !former.id().equals(policy.id())) {
      drop(data, former.id());
    }
    if (!policy.equals(former)) {
      data.policies.put(policy.id(), policy);
      data.encodedPolicies.remove(policy.id());
      changed(data, new RegistryChange.PolicyIs(policy));
    }
    return new Done(new Nothing());
  }

  /** What is wrong with the policy itself, or null. */
  static @Nullable Refused check(Policy policy) {
    Refused bad =
        policy.kubernetes() && KUBERNETES_NAME.matcher(policy.name()).matches()
            ? null
            : Refusals.label("policy", policy.name());
    bad = bad != null ? bad : Refusals.label("network", policy.network());
    return bad != null ? bad : checkSize(policy);
  }

  /** A rule for all ports, and each further peer, costs the kernel as much as one port. */
  private static int ports(Policy policy) {
    return policy
        .rules()
        .mapToInt(rule -> Math.max(1, rule.portCount()) + Math.max(0, rule.peers().size() - 1))
        .sum();
  }

  private static @Nullable Refused checkSize(Policy policy) {
    boolean fits =
        policy.directions().values().stream()
                .allMatch(rules -> rules.size() <= RegistryLimits.MAX_POLICY_RULES)
            && policy.rules().allMatch(r -> r.portCount() <= RegistryLimits.MAX_RULE_PORTS)
            && PolicyCodec.encode(policy).getSerializedSize() <= RegistryLimits.MAX_POLICY_BYTES;
    return fits
        ? null
        : Refusals.invalid(
            "a policy has at most %s rules of %s ports or ranges each, and %s bytes; split it in two"
                .formatted(
                    RegistryLimits.MAX_POLICY_RULES,
                    RegistryLimits.MAX_RULE_PORTS,
                    RegistryLimits.MAX_POLICY_BYTES));
  }

  static CommandResult remove(RegistryData data, String name) {
    Refused bad = data.policies.containsKey(name) ? null : Refusals.label("policy", name);
    if (bad != null) {
      return bad;
    }
    if (!data.policies.containsKey(name)) {
      return new Refused(
          RefusalCode.UNKNOWN,
          "there is no policy '%s'; 'weft policy ls' lists them".formatted(name));
    }
    drop(data, name);
    return new Done(new Nothing());
  }

  /** A later network of the same name begins without policies. */
  public static void removeAllOf(RegistryData data, Network network) {
    for (Policy policy : List.copyOf(data.policies.values())) {
      if (policy.network().equals(network.name())) {
        drop(data, policy.id());
      }
    }
  }

  private static void drop(RegistryData data, String name) {
    data.policies.remove(name);
    data.encodedPolicies.remove(name);
    changed(data, new RegistryChange.PolicyGone(name));
  }

  private static void changed(RegistryData data, RegistryChange change) {
    data.policyRevision = data.sequence;
    data.changedByName.add(change);
  }
}
