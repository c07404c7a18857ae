package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.AdvertiseRequest;
import io.weft.node.api.view.ExportRequest;
import io.weft.node.api.view.RouteView;
import io.weft.node.api.view.RoutesView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "route",
    aliases = "routes",
    description = "Manage routes between networks and the outside.",
    subcommands = {
      RouteCommand.Advertise.class,
      RouteCommand.Withdraw.class,
      RouteCommand.Export.class,
      RouteCommand.Unexport.class,
      RouteCommand.Ls.class
    },
    footer = {
      "",
      "Example:",
      "  weft route advertise blue 192.168.10.0/24",
      "  weft route export blue --table 100"
    })
public final class RouteCommand extends CommandGroup {
  abstract static class Call extends AgentCall<RoutesView> {
    @Override
    protected String text(RoutesView view) {
      Table table =
          new Table(
              "NETWORK",
              "SUBNET",
              "TYPE",
              "HOST",
              "GATEWAY",
              "STATE",
              "METRIC",
              "MASQUERADE",
              "TABLE");
      for (RouteView r : view.routes()) {
        table.row(
            r.network(),
            r.subnet(),
            r.type(),
            host(r.host()),
            r.gateway(),
            r.state(),
            r.metric(),
            r.masquerade() ? "yes" : "no",
            r.table());
      }
      return table.format();
    }
  }

  abstract static class Change extends Call {
    @Parameters(index = "0", paramLabel = "NETWORK", description = "Network name.")
    String network = "";
  }

  @Command(
      name = "advertise",
      description = {
        "Route a network's endpoints to subnets behind this host.",
        "Run it on a second host for failover."
      },
      footer = {"", "Example:", "  weft route advertise blue 192.168.10.0/24"})
  static final class Advertise extends Change {
    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "CIDR",
        description = "Subnets that this host reaches.")
    private List<String> subnets = new ArrayList<>();

    @Option(
        names = "--metric",
        paramLabel = "N",
        description = "The host with the lowest metric is preferred (default: 100).")
    private @Nullable Integer metric;

    @Option(
        names = "--no-masquerade",
        description =
            "Keep the endpoints' addresses, and let the subnets connect to them. They need a route back.")
    private boolean noMasquerade;

    @Override
    protected RoutesView ask(ApiClient client) {
      return client.call(
          "POST",
          "/v1/routes",
          new AdvertiseRequest(network, subnets, metric, !noMasquerade),
          RoutesView.class);
    }
  }

  @Command(
      name = "withdraw",
      aliases = "rm",
      description = "Stop advertising subnets from this host.",
      footer = {"", "Example:", "  weft route withdraw blue 192.168.10.0/24"})
  static final class Withdraw extends Change {
    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "CIDR",
        description = "Advertised subnets.")
    private List<String> subnets = new ArrayList<>();

    @Override
    protected RoutesView ask(ApiClient client) {
      return client.call(
          "DELETE",
          "/v1/routes/%s?subnets=%s"
              .formatted(ApiClient.encoded(network), ApiClient.encoded(String.join(",", subnets))),
          null,
          RoutesView.class);
    }
  }

  @Command(
      name = "export",
      description = {
        "Keep this host's address blocks in a kernel routing table, for BIRD or FRR to announce.",
        "Anything that can route to this host can then reach the network, subject to policy."
      },
      footer = {"", "Example:", "  weft route export blue --table 100"})
  static final class Export extends Change {
    @Option(
        names = "--table",
        paramLabel = "N",
        required = true,
        description = "Routing table number.")
    private int table;

    @Override
    protected RoutesView ask(ApiClient client) {
      return client.call(
          "POST", "/v1/exports", new ExportRequest(network, table), RoutesView.class);
    }
  }

  @Command(
      name = "unexport",
      description = "Stop exporting this host's address blocks.",
      footer = {"", "Example:", "  weft route unexport blue"})
  static final class Unexport extends Change {
    @Override
    protected RoutesView ask(ApiClient client) {
      return client.call(
          "DELETE", "/v1/exports/" + ApiClient.encoded(network), null, RoutesView.class);
    }
  }

  @Command(
      name = "ls",
      description = "List the routes of all live hosts.",
      footer = {"", "Example:", "  weft route ls"})
  static final class Ls extends Call {
    @Mixin final ListOptions list = new ListOptions(ResourceType.ROUTE);

    @Override
    protected RoutesView ask(ApiClient client) {
      return client.get("/v1/routes", RoutesView.class);
    }
  }
}
