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
      "Permanently leave the cluster: disconnect containers, release address blocks, erase this host's keys and stop the agent.",
      "Removes Weft's networks from Docker. Logs and automatic backups stay.",
      "To restart or stop an agent, use 'weft restart' or 'weft down' instead."
    },
    footer = {"", "Example:", "  weft leave --purge"})
public final class LeaveCommand extends AgentCall<LeftView> {
  @Option(names = "--purge", description = "Also erase the logs and automatic backups.")
  private boolean purge;

  @Override
  protected LeftView ask(ApiClient client) {
    return client.leave(new LeaveRequest(purge));
  }

  @Override
  protected String text(LeftView left) {
    return "node %s has left and erased its keys; its data directory "
            .formatted(Listings.shortId(left.node()))
        + (left.kept().isEmpty() ? "is empty" : "keeps " + String.join(", ", left.kept()))
        + (left.state().equals("refused")
            ? "\nthe cluster refuses this host, and so was not told; if 'weft members' on an admin lists it as failed, run 'weft node remove' there\n"
            : "\n");
  }
}
