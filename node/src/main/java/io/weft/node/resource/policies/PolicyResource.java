package io.weft.node.resource.policies;

import io.weft.node.api.Param;
import io.weft.node.api.Route;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.RemovedPolicyView;
import io.weft.node.control.CoreClient;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyCommands;
import java.util.concurrent.CompletableFuture;

/** Serves network policies. */
public final class PolicyResource {

  private final CoreClient calls;

  public PolicyResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(
      value = "GET /v1/policies",
      summary = "List network policies",
      description = "Ordered by name.")
  public PoliciesView listPolicies(
      @Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new PoliciesView(
        calls.look(core -> core.registry().policies()).stream().map(PolicyViews::view).toList(),
        freshness.stale(),
        freshness.ageSeconds());
  }

  @Route(
      value = "POST /v1/policies",
      summary = "Create or replace a policy",
      description = "Nulls and duplicate keys are refused.",
      exactBody = true)
  public CompletableFuture<PolicyView> applyPolicy(PolicyView request) {
    Policy policy = PolicyViews.policy(request);
    return calls
        .submit(new PolicyCommands.ApplyPolicy(policy))
        .thenApply(done -> PolicyViews.view(policy));
  }

  @Route(
      value = "DELETE /v1/policies/{policy}",
      summary = "Remove a policy",
      description = "Endpoints that no other policy selects accept all traffic again.")
  public CompletableFuture<RemovedPolicyView> removePolicy(
      @Param(name = "policy", description = "The policy name.") String name) {
    return calls
        .submit(new PolicyCommands.RemovePolicy(name))
        .thenApply(done -> new RemovedPolicyView(name));
  }
}
