package io.weft.overlay.agent.policy;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.state.RegistryReplica;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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

  private final HostContext context;
  private final RegistryReplica replica;
  private Enforcement state = new Enforcement(List.of(), false, Optional.empty());

  public PolicyController(Cluster cluster) {
    context = cluster.context();
    replica = cluster.replica();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Enforcement.class, this::update);
  }

  private void update(Enforcement next) {
    next.failures().stream()
        .filter(failure -> !state.failures().contains(failure))
        .forEach(
            failure ->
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
              "the previous rules stay in force while the agent retries; see docs/guides/policy.md"));
    }
    state.weakness().filter(_ -> !replica.view().policies().isEmpty()).ifPresent(report);
  }
}
