package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Coalescer;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;

/** Takes operators' registry requests, and announces what the registry has applied. */
public final class RegistryController implements Controller {
  /** Caps the pause between the plans of a burst of policies at 200 ms. */
  private static final int MAX_POLICIES_COUNTED = 100;

  private final HostContext context;
  private final ClusterContext cluster;
  private final Coalescer changes;
  private final Coalescer policies;

  public RegistryController(ClusterContext cluster) {
    this.context = cluster.context();
    this.cluster = cluster;
    changes = new Coalescer(context);
    changes.request(true);
    policies = new Coalescer(context);
  }

  @Override
  public void subscribe(Bus bus) {
    Proposer proposer = cluster.proposer();
    bus.on(HostInput.Submit.class, this::submit);
    bus.on(
        HostInput.Confirm.class,
        c -> proposer.probe(() -> c.reply().done(cluster.replica().index()), c.reply()::refused));
    bus.on(RegistryReplica.Applied.class, this::announce);
    bus.on(Signal.RegistryUpdated.class, signal -> updated(signal.update()));
  }

  private void submit(HostInput.Submit request) {
    cluster.proposer().submit(completed(request.command()), request.reply());
  }

  /** Adds the underlay addresses, which the registry does not know. */
  private RegistryCommand completed(RegistryCommand command) {
    return command instanceof NetworkCommands.CreateNetwork network
        ? HostAddresses.avoid(
            network, cluster.directory().addresses(context.options.address().ip()))
        : command;
  }

  private void announce(RegistryReplica.Applied applied) {
    if (applied.result() instanceof CommandResult.Done done) {
      applied
          .command()
          .announce(new CommandOutcome(done.answer(), applied.changedHosts(), context::event));
    }
  }

  private void updated(RegistryUpdate update) {
    if (!update.changes().isEmpty()
        && update.changes().stream().allMatch(RegistryController::isPolicy)) {
      policies.request(false); // any earlier plan, such as a new endpoint's, includes them too
      return;
    }
    changes.request(update.hasDepartures());
    if (update.reset()) {
      context.planIsStale();
    } else if (update.changesMoreThanHosts()) {
      context.endpointsChanged();
    }
  }

  private static boolean isPolicy(RegistryChange change) {
    return change instanceof RegistryChange.PolicyIs || change instanceof RegistryChange.PolicyGone;
  }

  @Override
  public void runDue() {

    if (policies.take(Math.min(cluster.replica().policies().size(), MAX_POLICIES_COUNTED))) {
      context.endpointsChanged();
    }
    if (changes.take(cluster.directory().hosts().size())) {
      context.bus.publish(new Signal.RegistryChanged());
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return Math.min(changes.nextDeadlineNanos(), policies.nextDeadlineNanos());
  }
}
