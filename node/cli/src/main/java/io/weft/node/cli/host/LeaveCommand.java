package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.table.Listings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "leave",
    description = {
      "Permanently leave the cluster: detach endpoints, release address blocks, notify peers"
          + " and stop the agent.",
      "To restart or stop an agent, use 'weft restart' or 'weft down' instead."
    },
    footer = {"", "Example:", "  weft leave --purge"})
public final class LeaveCommand extends AgentCall<LeftView> {
  @Option(names = "--purge", description = "Also empty the data directory.")
  private boolean purge;

  @Override
  protected LeftView ask(ApiClient client) {
    return client.leave(new LeaveRequest(purge));
  }

  @Override
  protected String text(LeftView left) {
    return "node "
        + Listings.shortId(left.node())
        + " has left"
        + (left.purged() ? "; its data directory is empty" : "")
        + "\n";
  }
}
