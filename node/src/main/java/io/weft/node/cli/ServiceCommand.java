package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.ServicesView;
import io.weft.node.table.Table;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weft service create|rm|ls}. */
@Command(
    name = "service",
    aliases = "services",
    description = "Manage service addresses, which can move between hosts.",
    subcommands = {
      ServiceCommand.Create.class,
      ServiceCommand.Remove.class,
      ServiceCommand.Ls.class
    },
    footer = {
      "",
      "Example:",
      "  weft service create web --network blue",
      "  weft attach blue --netns web --service web"
    })
final class ServiceCommand extends CommandGroup {
  private static String table(List<ServiceView> services, UnaryOperator<String> hostName) {
    Table table = new Table("NAME", "NETWORK", "IP", "HOST");
    for (ServiceView s : services) {
      table.row(s.name(), s.network(), s.ip(), s.host() == null ? null : hostName.apply(s.host()));
    }
    return table.format();
  }

  @Command(
      name = "create",
      description = "Assign a reserved address to a service.",
      footer = {"", "Example:", "  weft service create web --network blue"})
  static final class Create extends AgentCall<ServiceView> {
    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name = "";

    @Option(
        names = "--network",
        paramLabel = "NAME",
        required = true,
        description = "A network created with --reserve.")
    private String network = "";

    @Option(
        names = "--ip",
        paramLabel = "ADDRESS",
        description = "Address to assign (default: the lowest free address).")
    private @Nullable String ip;

    @Override
    ServiceView ask(ApiClient client) {
      return client.createService(new ServiceRequest(name, network, ip));
    }

    @Override
    String text(ServiceView service) {
      return table(List.of(service), this::host);
    }
  }

  @Command(
      name = "rm",
      description = "Remove a service whose address is not in use.",
      footer = {"", "Example:", "  weft service rm web"})
  static final class Remove extends AgentCall<ServiceView> {
    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name = "";

    @Override
    ServiceView ask(ApiClient client) {
      return client.removeService(name);
    }

    @Override
    String text(ServiceView service) {
      return "service " + service.name() + " is removed\n";
    }
  }

  @Command(
      name = "ls",
      description = "List services and the hosts they run on.",
      footer = {"", "Example:", "  weft service ls"})
  static final class Ls extends RegistryCall<ServicesView> {
    @Mixin final ListOptions list = new ListOptions(ResourceType.SERVICE);

    @Override
    ServicesView read(ApiClient client) {
      return client.services();
    }

    @Override
    String text(ServicesView answer) {
      return table(answer.services(), this::host);
    }
  }
}
