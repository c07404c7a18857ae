package io.weft.overlay.agent.policy;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.policies.PolicyAdmission;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Turns the data plane's reports on enforcement into events and problems. */
public final class PolicyController implements Controller {
  /**
   * The current state of enforcement.
   *
   * @param failures why rules could not be updated; empty if all are in force
   * @param stale whether a previous agent's rules were deliberately left in force
   * @param weakness what the kernel cannot guarantee
   */
  public record Enforcement(List<String> failures, boolean stale, Optional<Problem> weakness)
      implements HostInput {}

  /** The policies whose rules exceed a limit on this host, and why, by ID. */
  public record OverLimit(SortedMap<String, String> policies) implements HostInput {}

  /**
   * All policies of a source on this host, which needs no quorum. The first must arrive in the step
   * that starts the host.
   *
   * @param isCopy finds the registry's copies of that source's policies, which this host ignores
   */
  public record LocalPolicies(String podNetwork, PolicyIndex policies, Predicate<Policy> isCopy)
      implements HostInput {}

  private final HostContext context;
  private final RegistryReplica replica;
  private SortedMap<String, String> overLimit = Collections.emptySortedMap();
  private Enforcement state = new Enforcement(List.of(), false, Optional.empty());
  private @Nullable String podNetwork;

  /** Why policies in {@link #checked} cannot work, by ID. A host outside Kubernetes admits them. */
  private final SortedMap<String, String> unsupported = new TreeMap<>();

  private PolicyIndex checked = PolicyIndex.EMPTY;

  public PolicyController(ClusterContext cluster) {
    context = cluster.context();
    replica = cluster.replica();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Enforcement.class, this::update);
    bus.on(
        LocalPolicies.class,
        local -> {
          podNetwork = local.podNetwork();
          replica.setLocalPolicies(local.policies(), local.isCopy());
          context.endpointsChanged();
        });
    bus.on(OverLimit.class, this::limitsChanged);
  }

  public SortedMap<String, String> overLimit() {
    return overLimit;
  }

  public PolicyAdmission admission() {
    return new PolicyAdmission(podNetwork);
  }

  private void findUnsupported() {
    if (podNetwork == null) {
      return;
    }
    PolicyIndex current = replica.view().policyIndex();
    current
        .byId()
        .diff(
            checked.byId(),
            (id, _, stored) -> {
              unsupported.remove(id);
              if (stored != null && stored.egress()) {
                admission()
                    .refusal(stored.policy())
                    .ifPresent(reason -> unsupported.put(id, reason));
              }
            });
    checked = current;
  }

  private void limitsChanged(OverLimit next) {
    next.policies()
        .forEach((id, reason) -> {
          if (!overLimit.containsKey(id)) {
            context.event("policy-over-limit", id, reason);
          }
        });
    overLimit = next.policies();
  }

  private void update(Enforcement next) {
    next.failures().stream()
        .filter(failure -> !state.failures().contains(failure))
        .forEach(failure ->
            context.event("policy-unenforced", context.options.identity().name(), failure));
    state = next;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (!state.failures().isEmpty()) {
      report.accept(
          Problem.fail(
              "policy-unenforced",
              state.failures().getFirst(),
              "while the agent retries, newly isolated endpoints are disconnected and the others keep their rules; see 'weft help guides/policy'"));
    }
    if (!overLimit.isEmpty()) {
      String more = overLimit.size() > 1 ? " (and " + (overLimit.size() - 1) + " more)" : "";
      report.accept(
          Problem.warn(
              "policy-over-limit",
              "policy %s%s: %s"
                  .formatted(overLimit.firstKey(), more, overLimit.firstEntry().getValue()),
              "join ports into ranges, or use fewer peers; see 'weft help guides/policy'"));
    }
    findUnsupported();
    if (!unsupported.isEmpty()) {
      report.accept(
          Problem.warn(
              "policy-unsupported",
              unsupported.firstEntry().getValue(),
              "replace or remove the policy; its domain rules allow pods nothing"));
    }
    state.weakness().filter(_ -> replica.policies().size() > 0).ifPresent(report);
  }
}
