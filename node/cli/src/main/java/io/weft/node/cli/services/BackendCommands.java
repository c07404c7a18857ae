package io.weft.node.cli.services;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BackendRequest;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.ClientView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.SplitGroupView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code weft service backends|drain|undrain|weight}. */
final class BackendCommands {
  /** How long a backend's host may take to report the end of a drain. */
  private static final Duration UNDRAIN = Duration.ofSeconds(10);

  private BackendCommands() {}

  static List<BackendView> of(ServiceView service) {
    return Objects.requireNonNullElse(service.backends(), List.of());
  }

  /** A table of the groups of those services that have a split, after an empty line. */
  static String splits(List<ServiceView> services) {
    Table table = new Table("SERVICE", "GROUP", "SHARE", "ACTUAL", "BACKENDS");
    for (ServiceView service : services) {
      if (service.groups() != null && service.balancer() != null) {
        String label = String.valueOf(service.balancer().split()).split("=", 2)[0];
        for (SplitGroupView group : service.groups()) {
          List<String> names =
              of(service).stream()
                  .filter(b -> group.backends().contains(b.id()))
                  .map(BackendView::name)
                  .toList();
          table.row(
              service.name(),
              group.value().isEmpty() ? "!" + label : label + "=" + group.value(),
              group.share(),
              group.percent() + "%",
              names.isEmpty() ? null : String.join(",", names));
        }
      }
    }
    return services.stream().anyMatch(s -> s.groups() != null) ? "\n" + table.format() : "";
  }

  /** Reads the service again while any backend is pending, up to the timeout. */
  static ServiceView await(
      ApiClient client, ServiceView first, Predicate<BackendView> pending, Duration timeout) {
    return DrainWait.poll(
        first, _ -> client.service(first.name()), s -> of(s).stream().anyMatch(pending), timeout);
  }

  private static String table(List<BackendView> backends, UnaryOperator<String> hostName) {
    Table table = new Table("NAME", "IP", "HOST", "STATE", "WEIGHT", "ACTIVE", "CONNECTIONS");
    StringBuilder clients = new StringBuilder();
    for (BackendView b : backends) {
      table.row(
          b.name(),
          b.ip(),
          hostName.apply(b.host()),
          b.state(),
          b.weight(),
          b.active() ? "yes" : "no",
          b.connections());
      clients.append(DrainWait.table(b.name(), clientsOf(b), hostName));
    }
    return table.format() + clients;
  }

  private static List<ClientView> clientsOf(BackendView backend) {
    return Objects.requireNonNullElse(backend.clients(), List.of());
  }

  @Command(
      name = "backends",
      description = "List a service's backends, as this host sees them.",
      footer = {"", "Example:", "  weft service backends web"})
  static final class Backends extends AgentCall<ServiceView> {
    @Parameters(paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Override
    protected ServiceView ask(ApiClient client) {
      return client.service(service);
    }

    @Override
    protected String text(ServiceView answer) {
      return table(of(answer), this::host) + splits(List.of(answer));
    }
  }

  /** A command that changes one backend. */
  abstract static class Change extends AgentCall<BackendView> {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Parameters(
        index = "1",
        paramLabel = "ENDPOINT",
        description = "The backend's name, address or ID.")
    String endpoint = "";

    private boolean timedOut;

    /** Sets the drain, and waits for the backend's host. A backend that goes counts as done. */
    final BackendView drain(
        ApiClient client,
        boolean drained,
        Predicate<String> pendingState,
        Duration timeout,
        Function<BackendView, String> failure) {
      BackendView first = client.setBackend(service, new BackendRequest(endpoint, drained, null));
      Predicate<BackendView> same = backend -> backend.id().equals(first.id());
      Predicate<BackendView> pending = same.and(backend -> pendingState.test(backend.state()));
      List<BackendView> all = of(await(client, client.service(service), pending, timeout));
      BackendView last = all.stream().filter(same).findFirst().orElse(first);
      timedOut = !timeout.isZero() && all.stream().anyMatch(pending);
      if (timedOut) {
        note(failure.apply(last));
      }
      return last;
    }

    @Override
    protected final int exitCode(BackendView backend) {
      return timedOut ? ErrorKind.NOT_FOUND_OR_FALSE.exitCode() : ExitCodes.DONE;
    }

    @Override
    protected final String text(BackendView backend) {
      return table(List.of(backend), this::host);
    }
  }

  @Command(
      name = "drain",
      description = "Drain a backend on any host, as 'weft drain' does on its own.",
      footer = {"", "Example:", "  weft service drain web web-1"})
  static final class Drain extends Change {
    @Mixin private final DrainWait wait = new DrainWait();

    @Override
    protected BackendView ask(ApiClient client) {
      return drain(
          client,
          true,
          state -> !state.equals("drained"),
          wait.timeout,
          b -> DrainWait.unfinished(b.name(), clientsOf(b)));
    }
  }

  @Command(
      name = "undrain",
      description = "Return a drained backend to service.",
      footer = {"", "Example:", "  weft service undrain web web-1"})
  static final class Undrain extends Change {
    @Override
    protected BackendView ask(ApiClient client) {
      return drain(
          client,
          false,
          state -> state.startsWith("drain"),
          UNDRAIN,
          b ->
              "%s is still drained; run 'weft undrain %<s' on %s"
                  .formatted(b.name(), host(b.host())));
    }
  }

  @Command(
      name = "weight",
      description = "Set a backend's share of new connections, overriding its weft.weight label.",
      footer = {"", "Example:", "  weft service weight web web-1 3"})
  static final class Weight extends Change {
    @Parameters(index = "2", paramLabel = "WEIGHT", description = "1 to 1000.")
    private int weight;

    @Override
    protected BackendView ask(ApiClient client) {
      return client.setBackend(service, new BackendRequest(endpoint, null, weight));
    }
  }
}
