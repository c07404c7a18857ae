package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.ApprovalRequest;
import io.weft.node.api.view.ApprovalsView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.table.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code weft node} for workers' approvals. */
public final class ApprovalCommands {
  private ApprovalCommands() {}

  abstract static class Call extends AgentCall<ApprovalsView> {
    @Override
    protected String text(ApprovalsView view) {
      Table table = new Table("HOST", "TYPE", "VALUE", "STATE");
      view.approvals().forEach(a -> table.row(host(a.host()), a.type(), a.value(), a.state()));
      return table.format();
    }
  }

  abstract static class Change extends Call {
    @Parameters(paramLabel = "HOST", description = "Worker name, ID or ID prefix.")
    private String node = "";

    @Option(
        names = "--route",
        paramLabel = "NETWORK=CIDR",
        description = "Addresses that it advertises or sends from. Repeatable.")
    private List<String> routes = new ArrayList<>();

    @Option(
        names = "--gateway",
        paramLabel = "REGION",
        description = "The region for which it is a region gateway.")
    private @Nullable String gateway;

    ApprovalsView post(ApiClient client, String verb) {
      return client.call(
          "POST",
          "/v1/nodes/" + ApiClient.encoded(node) + "/" + verb,
          new ApprovalRequest(routes, gateway),
          ApprovalsView.class);
    }
  }

  @Command(
      name = "approve",
      description = "Approve a worker's subnet routes, or approve it as a region gateway.",
      footer = {"", "Example:", "  weft node approve edge1 --route blue=192.168.10.0/24"})
  public static final class Approve extends Change {
    @Override
    protected ApprovalsView ask(ApiClient client) {
      return post(client, "approve");
    }
  }

  @Command(
      name = "unapprove",
      description = "Withdraw a worker's approvals.",
      footer = {"", "Example:", "  weft node unapprove edge1 --gateway eu"})
  public static final class Unapprove extends Change {
    @Override
    protected ApprovalsView ask(ApiClient client) {
      return post(client, "unapprove");
    }
  }

  @Command(
      name = "approvals",
      description = "List workers' pending and granted approvals.",
      footer = {"", "Example:", "  weft node approvals"})
  public static final class Approvals extends Call {
    @Override
    protected ApprovalsView ask(ApiClient client) {
      return client.get("/v1/approvals", ApprovalsView.class);
    }
  }
}
