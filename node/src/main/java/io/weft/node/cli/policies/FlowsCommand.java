package io.weft.node.cli.policies;

import io.weft.node.api.ApiClient;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.resource.policies.FlowView;
import io.weft.node.resource.policies.FlowsView;
import io.weft.node.table.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "flows",
    description = {
      "Show recent connections and denials of this host's endpoints.",
      "Flows are sampled at a limited rate. With --follow, -o json prints one object per line."
    },
    footer = {"", "Example:", "  weft flows --denied --follow"})
public final class FlowsCommand implements Callable<Integer> {
  private static final long POLL_MILLIS = 250;

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(names = "--denied", description = "Show only what a policy denied.")
  private boolean denied;

  @Option(
      names = {"-f", "--follow"},
      description = "Stream new flows.")
  private boolean follow;

  @Override
  public Integer call() throws InterruptedException {
    ApiClient client = socket.client();
    if (!follow) {
      FlowsView recent = after(client, 0);
      Table table = new Table("TIME", "NETWORK", "FROM", "TO", "PORT", "VERDICT", "POLICY");
      recent
          .flows()
          .forEach(
              f ->
                  table.row(
                      f.time(),
                      f.network(),
                      f.from(),
                      f.to(),
                      f.port(),
                      verdict(f),
                      f.policies().isEmpty() ? null : String.join(",", f.policies())));
      output.print(recent, table::format);
      return ExitCodes.DONE;
    }
    long index = 0;
    while (!output.out().checkError()) {
      FlowsView next = after(client, index);
      next.flows().forEach(this::print);
      index = next.index();
      Thread.sleep(POLL_MILLIS);
    }
    return ExitCodes.DONE;
  }

  private FlowsView after(ApiClient client, long index) {
    return client.get("/v1/flows?after=" + index + "&denied=" + denied, FlowsView.class);
  }

  private void print(FlowView flow) {
    output.printItem(
        flow,
        Table.printable(
            String.join(
                    "  ",
                    flow.time(),
                    flow.network(),
                    flow.from() + " -> " + flow.to(),
                    flow.port(),
                    verdict(flow),
                    String.join(",", flow.policies()))
                .strip()));
  }

  private static String verdict(FlowView flow) {
    return flow.verdict() + (flow.direction() == null ? "" : " (" + flow.direction() + ")");
  }
}
