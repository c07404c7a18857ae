package io.weft.node.cli.policies;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyBatchView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.input.PolicyViews;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.policies.PolicyRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Applies policies in as few registry commands as possible. */
final class PolicyUpload {
  private PolicyUpload() {}

  /** Returns the policies as the registry has them, in the order given. */
  static List<PolicyView> apply(ApiClient client, List<PolicyView> views) {
    if (views.size() == 1) {
      return send(client, views);
    }
    List<Policy> policies = views.stream().map(PolicyViews::policy).toList();
    // A default-deny in an earlier command would cut what the later ones allow.
    List<Integer> order =
        IntStream.range(0, policies.size())
            .boxed()
            .sorted(Comparator.comparing(i -> onlyDenies(policies.get(i))))
            .toList();
    List<Policy> ordered = order.stream().map(policies::get).toList();
    List<List<Policy>> batches = PolicyCommands.ApplyPolicies.batches(ordered);
    if (batches.size() > 1) {
      // Stopping halfway would leave the remaining endpoints open.
      List<Policy> existing =
          client.get("/v1/policies?registry=true", PoliciesView.class).policies().stream()
              .map(PolicyViews::policy)
              .toList();
      Optional<String> refusal =
          PolicyRules.refusal(existing, batches)
              .or(() ->
                  Stream.concat(existing.stream(), policies.stream())
                      .filter(tested ->
                          !tested.tests().isEmpty()
                              && policies.stream()
                                  .anyMatch(policy -> policy.network().equals(tested.network())))
                      .map(_ ->
                          "the network has tests, and these policies do not fit one batch; use 'weft apply -f'")
                      .findFirst());
      if (refusal.isPresent()) {
        throw new ApiException(ErrorKind.REFUSED, "nothing was applied: " + refusal.get());
      }
    }
    List<PolicyView> applied = new ArrayList<>();
    for (List<Policy> batch : batches) {
      try {
        applied.addAll(send(client, batch.stream().map(PolicyViews::view).toList()));
      } catch (ApiException e) {
        throw applied.isEmpty()
            ? e
            : new ApiException(
                e.kind(),
                "applied %d of %d policies, then '%s' failed: %s"
                    .formatted(
                        applied.size(), views.size(), batch.getFirst().name(), e.getMessage()),
                e);
      }
    }
    return IntStream.range(0, applied.size())
        .boxed()
        .sorted(Comparator.comparing(order::get))
        .map(applied::get)
        .toList();
  }

  private static boolean onlyDenies(Policy policy) {
    return policy.directions().values().stream().allMatch(List::isEmpty);
  }

  private static List<PolicyView> send(ApiClient client, List<PolicyView> batch) {
    return batch.size() == 1
        ? List.of(client.applyPolicy(batch.getFirst()))
        : client
            .call("POST", "/v1/policy-batches", new PolicyBatchView(batch), PolicyBatchView.class)
            .policies();
  }
}
