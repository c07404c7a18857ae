package io.weft.node.resource.policies;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.Resource;
import io.weft.overlay.input.InputText;
import io.weft.overlay.policy.Assertions;
import io.weft.overlay.policy.Placement;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.policies.PolicyRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses a change of policies that would make one of their tests fail. */
public record PolicyTests(Supplier<PolicyContext> contexts, Supplier<PolicyIndex> current) {
  private static final int MAX_NAMED = 5;

  /** Whether a change that applies these policies has any test to run. */
  boolean concern(List<Policy> applied) {
    return !current.get().tested().isEmpty()
        || applied.stream().anyMatch(policy -> !policy.tests().isEmpty());
  }

  /**
   * Throws an {@link ApiException} that names the failures. {@code location} gives a policy's
   * "FILE:LINE: ", or nothing.
   */
  public void require(
      List<Policy> applied, List<String> removedIds, Function<Policy, String> location) {
    if (!concern(applied)) {
      return;
    }
    PolicyContext context = contexts.get();
    PolicyIndex after = context.policies();
    for (String id : removedIds) {
      after = after.without(id);
    }
    refuse(
        Assertions.brokenBy(context.placement(), context.policies(), with(after, applied)),
        "nothing was changed: ",
        location);
  }

  /**
   * Runs the tests of a manifest against its own policies, without a cluster. Returns their number.
   */
  public static int check(Manifest manifest) {
    List<Policy> policies = new ArrayList<>();
    Map<String, List<IpPrefix>> subnets = new HashMap<>();
    for (Resource resource : manifest.resources()) {
      if (resource instanceof Resource.OfPolicy(Policy policy)) {
        policies.add(policy);
      } else if (resource instanceof Resource.OfNetwork network
          && network.settings().subnet() != null) {
        subnets.put(
            network.network(),
            Stream.of(network.settings().subnet(), network.settings().subnet6())
                .filter(Objects::nonNull)
                .toList());
      }
    }
    refuse(
        Assertions.failures(Placement.imagined(subnets), with(PolicyIndex.EMPTY, policies)),
        "",
        policy -> manifest.prefix(ResourceId.of(policy)));
    return policies.stream().mapToInt(policy -> policy.tests().size()).sum();
  }

  private static PolicyIndex with(PolicyIndex index, List<Policy> policies) {
    PolicyIndex next = index;
    for (Policy policy : policies) {
      next = PolicyRules.put(next, policy, EncodedPolicy.of(policy));
    }
    return next;
  }

  private static void refuse(
      List<Assertions.Failure> failures, String outcome, Function<Policy, String> location) {
    if (!failures.isEmpty()) {
      String named =
          failures.stream()
              .limit(MAX_NAMED)
              .map(failure -> location.apply(failure.policy()) + failure)
              .collect(Collectors.joining("; "));
      String more =
          failures.size() > MAX_NAMED ? "; and " + (failures.size() - MAX_NAMED) + " more" : "";
      throw new ApiException(
          ErrorKind.REFUSED,
          InputText.escape(outcome + named + more) + "; correct the policies, or change the test");
    }
  }
}
