package io.weft.overlay.registry.policies;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rules for network policies. */
public final class PolicyRules {
  private static final Pattern KUBERNETES_NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,252}");

  private PolicyRules() {}

  /** Applies all of the policies or none. */
  static CommandResult apply(RegistryData data, List<Policy> policies) {
    PolicyIndex next = data.policies;
    for (Policy policy : policies) {
      StoredPolicy stored = EncodedPolicy.of(policy);
      Refused bad = check(policy, stored);
      if (bad != null) {
        return bad;
      }
      if (data.networks.named(policy.network()) == null) {
        return Refusals.noNetwork(data, policy.network());
      }
      bad = conflict(next, policy);
      if (bad != null) {
        return bad;
      }
      next = put(next, policy, stored);
    }
    Refused full = checkTotals(next, policies, data.featureLevel);
    if (full != null) {
      return full;
    }
    commit(data, next);
    return new Done(new Nothing());
  }

  /** Why a registry that has {@code existing} would refuse one of these batches, in this order. */
  public static Optional<String> refusal(List<Policy> existing, List<List<Policy>> batches) {
    PolicyIndex next = PolicyIndex.EMPTY;
    for (Policy policy : existing) {
      next = put(next, policy, EncodedPolicy.of(policy));
    }
    for (List<Policy> batch : batches) {
      for (Policy policy : batch) {
        Refused bad = conflict(next, policy);
        if (bad != null) {
          return Optional.of(bad.message());
        }
        next = put(next, policy, EncodedPolicy.of(policy));
      }
      Refused full = checkTotals(next, batch, FeatureLevel.OLDEST);
      if (full != null) {
        return Optional.of(full.message());
      }
    }
    return Optional.empty();
  }

  /** Neither audit mode nor a file copied for another network may lift an enforced policy. */
  private static @Nullable Refused conflict(PolicyIndex index, Policy policy) {
    if (policy.audit()
        && index
            .named(policy.network(), policy.name())
            .filter(former -> !former.audit())
            .isPresent()) {
      return new Refused(
          RefusalCode.CONFLICT,
          "policy '%s' is enforced, and audit mode would lift it; keep it, and audit a copy under another name"
              .formatted(policy.name()));
    }
    return Optional.ofNullable(index.byId().get(policy.id()))
        .filter(former -> !former.network().equals(policy.network()))
        .map(StoredPolicy::policy)
        .map(former ->
            new Refused(
                RefusalCode.CONFLICT,
                "network '%s' has a policy '%s'; choose another name, or remove that one first"
                    .formatted(former.network(), former.name())))
        .orElse(null);
  }

  /** Stores a policy, replacing any with the same name and network, whatever its format. */
  public static PolicyIndex put(PolicyIndex index, Policy policy, StoredPolicy stored) {
    if (index.byId().containsKey(policy.id())) {
      return index.with(stored);
    }
    return index
        .named(policy.network(), policy.name())
        .map(former -> index.without(former.id()))
        .orElse(index)
        .with(stored);
  }

  private static @Nullable Refused checkTotals(
      PolicyIndex index, List<Policy> added, int featureLevel) {
    if (Capability.MANY_POLICIES.availableAt(featureLevel)) {
      return index.size() <= RegistryLimits.MAX_POLICIES
              && index.bytes() <= RegistryLimits.MAX_POLICIES_BYTES
          ? null
          : new Refused(
              RefusalCode.LIMIT,
              "the registry holds at most %s policies of %s MiB in total; remove or merge some"
                  .formatted(RegistryLimits.MAX_POLICIES, RegistryLimits.MAX_POLICIES_BYTES >> 20));
    }
    if (index.size() > RegistryLimits.MAX_POLICIES_LEVEL_2) {
      return new Refused(
          RefusalCode.LIMIT,
          "the registry holds at most %s policies until feature level 3; remove some, or upgrade every host"
              .formatted(RegistryLimits.MAX_POLICIES_LEVEL_2));
    }
    for (String network : added.stream().map(Policy::network).distinct().toList()) {
      int ports =
          index.all().filter(p -> p.network().equals(network)).mapToInt(PolicyRules::ports).sum();
      if (ports > RegistryLimits.MAX_NETWORK_PORTS) {
        return new Refused(
            RefusalCode.LIMIT,
            "the policies of network '%s' would have %s ports or ranges, and may have %s; join ports into ranges, remove rules, or upgrade every host"
                .formatted(network, ports, RegistryLimits.MAX_NETWORK_PORTS));
      }
    }
    return null;
  }

  /** Validates the policy in isolation; returns null if it is valid. */
  static @Nullable Refused check(Policy policy, StoredPolicy stored) {
    Refused bad =
        policy.kubernetes() && KUBERNETES_NAME.matcher(policy.name()).matches()
            ? null
            : Refusals.label("policy", policy.name());
    bad = bad != null ? bad : Refusals.label("network", policy.network());
    return bad != null ? bad : checkSize(policy, stored);
  }

  /**
   * A policy's cost against the port limit. A rule for all ports, and each further peer, costs the
   * kernel as much as one port.
   */
  private static int ports(Policy policy) {
    return policy
        .rules()
        .mapToInt(rule -> Math.max(1, rule.portCount()) + Math.max(0, rule.peers().size() - 1))
        .sum();
  }

  private static @Nullable Refused checkSize(Policy policy, StoredPolicy stored) {
    int maxBytes =
        policy.hasDomains() || !policy.tests().isEmpty()
            ? RegistryLimits.MAX_DOMAIN_POLICY_BYTES
            : RegistryLimits.MAX_POLICY_BYTES;
    boolean fits = stored.bytes().size() <= maxBytes;
    for (List<Policy.Rule> rules : policy.directions().values()) {
      fits &= rules.size() <= RegistryLimits.MAX_POLICY_RULES;
      for (Policy.Rule rule : rules) {
        fits &= rule.portCount() <= RegistryLimits.MAX_RULE_PORTS;
      }
    }
    return fits
        ? null
        : Refusals.invalid(
            "a policy has at most %s rules of %s ports or ranges each, and %s bytes; split it in two"
                .formatted(
                    RegistryLimits.MAX_POLICY_RULES, RegistryLimits.MAX_RULE_PORTS, maxBytes));
  }

  static CommandResult remove(RegistryData data, String name) {
    Refused bad = data.policies.byId().containsKey(name) ? null : Refusals.label("policy", name);
    if (bad != null) {
      return bad;
    }
    if (!data.policies.byId().containsKey(name)) {
      return new Refused(
          RefusalCode.UNKNOWN,
          "there is no policy '%s'; 'weft policy ls' lists them".formatted(name));
    }
    commit(data, data.policies.without(name));
    return new Done(new Nothing());
  }

  /** Removes a network's policies, so that a later network of the same name starts without any. */
  public static void removeAllOf(RegistryData data, Network network) {
    PolicyIndex next = data.policies;
    for (String id : data.policies.idsIn(network.name())) {
      next = next.without(id);
    }
    commit(data, next);
  }

  private static void commit(RegistryData data, PolicyIndex next) {
    List<RegistryChange> updates = new ArrayList<>();
    next.byId()
        .diff(
            data.policies.byId(),
            (id, old, policy) -> {
              data.policyRevision = data.sequence;
              if (policy == null) {
                data.changedByName.add(new RegistryChange.PolicyGone(id));
                Policy gone = Objects.requireNonNull(old).policy();
                if (next.named(gone.network(), gone.name()).isEmpty()) { // else its format changed
                  data.disown(ResourceId.of(gone));
                }
              } else {
                updates.add(new RegistryChange.PolicyIs(id, policy));
              }
            });
    data.changedByName.addAll(updates);
    data.policies = next;
  }
}
