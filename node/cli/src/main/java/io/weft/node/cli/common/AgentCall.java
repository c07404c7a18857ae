package io.weft.node.cli.common;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.RegistryRead;
import io.weft.node.table.HostNames;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that makes one API request and prints the response. */
public abstract class AgentCall<T> implements Callable<Integer> {
  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin protected final OutputOption output = new OutputOption();

  @Spec private @Nullable CommandSpec spec;
  private @Nullable HostNames names;

  protected abstract T ask(ApiClient client);

  /** The display name of a host ID. */
  public final String host(String id) {
    HostNames known = names;
    if (known == null) {
      known = HostNames.ask(socket.client());
      names = known;
    }
    return known.of(id);
  }

  /** Prints a warning on standard error. */
  public final void note(String text) {
    output.note(text);
  }

  /** The human-readable output, including line terminators. */
  protected abstract String text(T answer);

  protected int exitCode(T answer) {
    return ExitCodes.DONE;
  }

  private void print(T answer) {
    for (CommandSpec mixin : Objects.requireNonNull(spec).mixins().values()) {
      if (mixin.userObject() instanceof ListOptions list) {
        list.print(answer, output, this::host, this::text);
        return;
      }
    }
    output.print(answer, () -> text(answer));
  }

  @Override
  public final Integer call() {
    T answer = ask(socket.client());
    print(answer);
    if (answer instanceof RegistryRead read && read.stale() && output.isForPeople()) {
      output
          .err()
          .printf(
              "weft: no contact with a registry quorum for %d s; showing this host's last known state%n",
              read.ageSeconds());
    }
    return exitCode(answer);
  }
}
