package io.weft.overlay.registry.policies;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.codec.PolicyCodec;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commands for network policies. */
public final class PolicyCommands {
  private PolicyCommands() {}

  /** Why any registry would refuse the policy: its name or its size. */
  public static Optional<String> defect(Policy policy) {
    return Optional.ofNullable(PolicyRules.check(policy, EncodedPolicy.of(policy)))
        .map(CommandResult.Refused::message);
  }

  /** Creates a policy, or replaces the one with its name. */
  public record ApplyPolicy(Policy policy) implements RegistryCommand {
    @Override
    public Capability requirement() {
      if (!policy.tests().isEmpty()) {
        return Capability.POLICY_TESTS;
      }
      if (policy.rules().anyMatch(Policy.Rule::namesHost)) {
        return Capability.HOST_RULES;
      }
      if (policy.restrictDns()) {
        return Capability.RESTRICTED_DNS;
      }
      if (policy.filterPublished()) {
        return Capability.PUBLISHED_FILTER;
      }
      if (policy.reject()) {
        return Capability.REJECTION;
      }
      if (policy.hasDomains()
          && policy.rules().flatMap(Policy.Rule::domains).anyMatch(DomainPeer::isGlob)) {
        return Capability.DOMAIN_GLOBS;
      }
      if (!policy.kubernetes() && policy.directions().containsKey(PolicyDirection.EGRESS)) {
        return policy.hasDomains() ? Capability.DOMAIN_RULES : Capability.EGRESS_RULES;
      }
      if (policy.audit()) {
        return Capability.POLICY_AUDIT;
      }
      if (policy.kubernetes()) {
        return Capability.KUBERNETES_POLICIES;
      }
      for (Policy.Rule rule : policy.rules(PolicyDirection.INGRESS)) {
        for (PortRange port : rule.ports()) {
          if (port.protocol() == PortRange.Protocol.SCTP) {
            return Capability.SCTP_PORTS;
          }
        }
      }
      return Capability.BASIC;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return PolicyRules.apply(data, List.of(policy));
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.setApplyPolicy(PolicyCodec.encode(policy));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event(
          "policy-applied",
          policy.id(),
          "to network " + policy.network() + (policy.audit() ? ", in audit mode" : ""));
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft policy ls'; it is safe to retry";
    }
  }

  /**
   * Creates or replaces all of these policies, or none.
   *
   * @param unlessTested refuse if any stored policy has tests, because the sender ran none
   */
  public record ApplyPolicies(List<Policy> policies, boolean unlessTested)
      implements RegistryCommand {
    public ApplyPolicies(List<Policy> policies) {
      this(policies, false);
    }

    /** Splits policies, in order, into lists that each fit one command. */
    public static List<List<Policy>> batches(List<Policy> policies) {
      List<List<Policy>> batches = new ArrayList<>();
      int room = 0;
      for (Policy policy : policies) {
        int bytes = PolicyCodec.encode(policy).getSerializedSize();
        if (bytes > room) {
          batches.add(new ArrayList<>());
          room = RegistryLimits.MAX_POLICY_BATCH_BYTES;
        }
        batches.getLast().add(policy);
        room -= bytes;
      }
      return batches;
    }

    @Override
    public Capability requirement() {
      return (unlessTested ? Capability.POLICY_TESTS : Capability.MANY_POLICIES)
          .orHigher(policies.stream().map(policy -> new ApplyPolicy(policy).requirement()));
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return unlessTested && !data.policies.tested().isEmpty()
          ? new CommandResult.Refused(
              RefusalCode.CONFLICT, "a policy with tests was applied at the same time; try again")
          : PolicyRules.apply(data, policies);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getApplyPoliciesBuilder()
          .setUnlessTested(unlessTested)
          .addAllPolicies(policies.stream().map(PolicyCodec::encode).toList());
    }

    @Override
    public void announce(CommandOutcome outcome) {
      policies.forEach(policy -> new ApplyPolicy(policy).announce(outcome));
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft policy ls'; it is safe to retry";
    }
  }

  /** Removes a policy by its {@link Policy#id}. */
  public record RemovePolicy(String name) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return PolicyRules.remove(data, name);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getRemovePolicyBuilder().setName(name);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("policy-removed", name, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft policy ls'; it is safe to retry";
    }
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case APPLY_POLICY -> new ApplyPolicy(PolicyCodec.decode(envelope.getApplyPolicy()));
      case APPLY_POLICIES -> {
        List<Policy> policies = new ArrayList<>();
        for (var proto : envelope.getApplyPolicies().getPoliciesList()) {
          policies.add(PolicyCodec.decode(proto));
        }
        yield new ApplyPolicies(policies, envelope.getApplyPolicies().getUnlessTested());
      }
      case REMOVE_POLICY -> new RemovePolicy(envelope.getRemovePolicy().getName());
      default -> null;
    };
  }
}
