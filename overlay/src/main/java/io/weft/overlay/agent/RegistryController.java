package io.weft.overlay.agent;

import io.weft.overlay.registry.CommandOutcome;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.NetworkCommands;
import io.weft.overlay.registry.RegistryCommand;

/** Takes operators' registry requests, and announces what the registry has applied. */
final class RegistryController implements Controller {
  private final HostContext context;
  private final Cluster cluster;
  private boolean changed = true;

  RegistryController(Cluster cluster) {
    this.context = cluster.context();
    this.cluster = cluster;
  }

  @Override
  public void subscribe(Bus bus) {
    Registrar registrar = cluster.registrar();
    bus.on(HostInput.Submit.class, s -> registrar.submit(completed(s.command()), s.reply()));
    bus.on(
        HostInput.Confirm.class,
        c -> registrar.probe(() -> c.reply().done(cluster.mirror().index()), c.reply()::refused));
    bus.on(RegistryMirror.Applied.class, this::announce);
    bus.on(Signal.RegistryUpdated.class, signal -> updated(signal.update()));
  }

  /** Adds the underlay addresses, which the registry does not know. */
  private RegistryCommand completed(RegistryCommand command) {
    return command instanceof NetworkCommands.CreateNetwork network
        ? HostAddresses.avoid(
            network, cluster.directory().addresses(context.options.address().ip()))
        : command;
  }

  private void announce(RegistryMirror.Applied applied) {
    if (applied.result() instanceof CommandResult.Done done) {
      applied
          .command()
          .announce(new CommandOutcome(done.answer(), applied.changedHosts(), context::event));
    }
  }

  private void updated(RegistryNews update) {
    changed = true;
    if (update.isOfAddresses()) {
      context.planIsStale();
    }
  }

  @Override
  public void runDue() {
    if (changed) {
      changed = false;
      context.bus.publish(new Signal.RegistryChanged());
    }
  }
}
