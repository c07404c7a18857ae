package io.weft.node.cli.services;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.DrainRequest;
import io.weft.node.api.view.DrainsView;
import io.weft.node.api.view.DrainsView.Drain;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.table.Table;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code weft drain} and {@code weft undrain}. */
public abstract class DrainCommand extends AgentCall<DrainsView> {
  @Parameters(
      paramLabel = "CONTAINER",
      arity = "1..*",
      description = "The name, ID or address of a container or endpoint on this host.")
  List<String> containers = List.of();

  @Override
  protected final String text(DrainsView view) {
    Table table = new Table("NAME", "STATE");
    StringBuilder clients = new StringBuilder();
    for (Drain drain : view.drains()) {
      table.row(drain.name(), drain.state());
      clients.append(DrainWait.table(drain.name(), drain.clients(), this::host));
    }
    return table.format() + clients;
  }

  /** {@code weft drain}. */
  @Command(
      name = "drain",
      description = {
        "Take containers out of services, DNS and discovery, and wait for their clients.",
        "Idle connections may remain. The drain lasts until the container stops."
      },
      footer = {"", "Example:", "  weft drain shop-app-1 && docker stop shop-app-1"})
  public static final class Begin extends DrainCommand {
    @Mixin private final DrainWait wait = new DrainWait();

    @Override
    protected DrainsView ask(ApiClient client) {
      DrainsView last =
          DrainWait.poll(
              client.drain(new DrainRequest(containers, true, wait.timeout.isZero())),
              view -> client.drain(next(view.drains())),
              view -> !unfinished(view).isEmpty(),
              wait.timeout);
      for (Drain drain : unfinished(last)) {
        note(
            Objects.requireNonNullElse(
                drain.obstacle(), DrainWait.unfinished(drain.name(), drain.clients())));
      }
      return last;
    }

    /** Uses IDs, which a replacement of the same name lacks. Repeats only a postponed request. */
    private static DrainRequest next(List<Drain> drains) {
      boolean postponed =
          drains.stream().anyMatch(d -> d.state().equals("serving") && d.obstacle() != null);
      return new DrainRequest(
          drains.stream().map(Drain::id).toList(), postponed ? true : null, null);
    }

    private List<Drain> unfinished(DrainsView view) {
      return view.drains().stream()
          .filter(drain -> !drain.state().equals("drained") && !wait.timeout.isZero())
          .toList();
    }

    @Override
    protected int exitCode(DrainsView view) {
      return unfinished(view).isEmpty() ? ExitCodes.DONE : ErrorKind.NOT_FOUND_OR_FALSE.exitCode();
    }
  }

  /** {@code weft undrain}. */
  @Command(
      name = "undrain",
      description = "Return drained containers to service.",
      footer = {"", "Example:", "  weft undrain shop-app-1"})
  public static final class End extends DrainCommand {
    @Override
    protected DrainsView ask(ApiClient client) {
      return client.drain(new DrainRequest(containers, false, null));
    }
  }
}
