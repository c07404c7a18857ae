package io.weft.node.cli.services;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.ServicesView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.EffectReport;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.RegistryCall;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import io.weft.overlay.registry.ResourceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "service",
    aliases = "services",
    description = "Manage load-balanced services and movable addresses.",
    subcommands = {
      ServiceCommand.Create.class,
      ServiceCommand.Update.class,
      ServiceCommand.Remove.class,
      ServiceCommand.Ls.class,
      BackendCommands.Backends.class,
      BackendCommands.Drain.class,
      BackendCommands.Undrain.class,
      BackendCommands.Weight.class
    },
    footer = {
      "",
      "Example:",
      "  weft service create web --network blue --select app=web --port 80:8080",
      "  weft service backends web"
    })
public final class ServiceCommand extends CommandGroup {
  /** How long to wait for the first health checks, so that a script can use the service at once. */
  private static final Duration FIRST_CHECKS = Duration.ofSeconds(2);

  private static ServiceView settle(ApiClient client, ServiceView written, Consumer<String> note) {
    if (written.balancer() != null) {
      EffectReport.fetch(client, List.of(ResourceId.service(written.name())), note);
    }
    // Its backends may have published their labels only since the write.
    boolean empty = written.balancer() != null && BackendCommands.of(written).isEmpty();
    ServiceView current = empty ? client.service(written.name()) : written;
    return BackendCommands.await(client, current, b -> b.state().equals("starting"), FIRST_CHECKS);
  }

  private static String table(List<ServiceView> services, UnaryOperator<String> hostName) {
    boolean balanced = services.stream().anyMatch(s -> s.balancer() != null);
    Table table =
        balanced
            ? new Table("NAME", "NETWORK", "IP", "HOST", "PORTS", "PUBLISHED", "HEALTHY")
            : new Table("NAME", "NETWORK", "IP", "HOST");
    for (ServiceView s : services) {
      String host = s.host() == null ? null : hostName.apply(s.host());
      BalancerView balancer = s.balancer();
      if (balancer != null) {
        List<String> publish = Objects.requireNonNullElse(balancer.publish(), List.of());
        List<BackendView> backends = BackendCommands.of(s);
        long healthy = backends.stream().filter(b -> b.state().equals("healthy")).count();
        table.row(
            s.name(),
            s.network(),
            s.ip(),
            host,
            String.join(",", balancer.ports()),
            publish.isEmpty() ? null : String.join(",", publish),
            healthy + "/" + backends.size());
      } else if (balanced) {
        table.row(s.name(), s.network(), s.ip(), host, null, null, null);
      } else {
        table.row(s.name(), s.network(), s.ip(), host);
      }
    }
    return table.format() + BackendCommands.splits(services);
  }

  @Command(
      name = "create",
      description = {
        "Create a service.",
        "With --select it gets a DNS name and a load-balanced virtual address. Without, it names a reserved address for 'weft attach --service'."
      },
      footer = {
        "",
        "Example:",
        "  weft service create web --network blue --select app=web --port 80:8080",
        "  weft service create db --network blue"
      })
  static final class Create extends AgentCall<ServiceView> {
    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name = "";

    @Option(
        names = "--network",
        paramLabel = "NAME",
        required = true,
        description = "Network name; without --select, one created with --reserve.")
    private String network = "";

    @Option(
        names = "--ip",
        paramLabel = "ADDRESS",
        description = "Address to assign (default: a free one).")
    private @Nullable String ip;

    @Mixin private final BalancerOptions balancer = new BalancerOptions();

    @Override
    protected ServiceView ask(ApiClient client) {
      ServiceView created =
          client.createService(new ServiceRequest(name, network, ip, balancer.view()));
      return settle(client, created, this::note);
    }

    @Override
    protected String text(ServiceView service) {
      return table(List.of(service), this::host);
    }
  }

  @Command(
      name = "update",
      description = {
        "Change a service, keeping its address and connections.",
        "Omitted flags keep their values. --select, --port and --publish replace the whole list."
      },
      footer = {
        "",
        "Example:",
        "  weft service update web --algorithm source-hash --reset publish"
      })
  static final class Update extends AgentCall<ServiceView> {
    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name = "";

    @Option(
        names = "--reset",
        paramLabel = "FLAG",
        split = ",",
        description = "Restore the default of these flags, such as publish, split or health.")
    private List<String> reset = new ArrayList<>();

    @Mixin private final BalancerOptions balancer = new BalancerOptions();

    @Override
    protected ServiceView ask(ApiClient client) {
      ServiceView updated =
          client.call(
              "PATCH",
              "/v1/services/" + ApiClient.encoded(name),
              balancer.update(reset),
              ServiceView.class);
      return settle(client, updated, this::note);
    }

    @Override
    protected String text(ServiceView service) {
      return table(List.of(service), this::host);
    }
  }

  @Command(
      name = "rm",
      description = "Remove a service, unless an endpoint has its address.",
      footer = {"", "Example:", "  weft service rm web"})
  static final class Remove extends AgentCall<ServiceView> {
    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name = "";

    @Override
    protected ServiceView ask(ApiClient client) {
      return client.removeService(name);
    }

    @Override
    protected String text(ServiceView service) {
      return "service " + service.name() + " is removed\n";
    }
  }

  @Command(
      name = "ls",
      description = "List services.",
      footer = {"", "Example:", "  weft service ls"})
  static final class Ls extends RegistryCall<ServicesView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.SERVICE);

    @Override
    protected ServicesView read(ApiClient client) {
      return client.services();
    }

    @Override
    protected String text(ServicesView answer) {
      return table(answer.services(), this::host);
    }
  }
}
