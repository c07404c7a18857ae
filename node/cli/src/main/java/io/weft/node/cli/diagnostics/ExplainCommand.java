package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.ExplainView;
import io.weft.node.api.view.StepView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.table.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = {
      "Find why one host, endpoint or container cannot reach another.",
      "Checks both hosts, sends a real probe, and names the first broken step. Exits 1 if there is one."
    },
    footer = {"", "Examples:", "  weft explain web db tcp/5432", "  weft explain host1 host2"})
public final class ExplainCommand extends AgentCall<ExplainView> {
  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description = "A name, NETWORK/NAME, ID or address.")
  private String from = "";

  @Parameters(
      index = "1",
      paramLabel = "TO",
      description = "The same, a service, or an address or domain outside Weft.")
  private String to = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PORT",
      description = "Such as tcp/443 or udp/53 (default: icmp, or a service's first port).")
  private String port = "icmp";

  @Override
  protected ExplainView ask(ApiClient client) {
    return client.get(
        "/v1/explain?from=%s&to=%s&port=%s"
            .formatted(ApiClient.encoded(from), ApiClient.encoded(to), ApiClient.encoded(port)),
        ExplainView.class);
  }

  @Override
  protected String text(ExplainView result) {
    Table table = new Table("RESULT", "STEP", "HOST", "DETAIL");
    result
        .steps()
        .forEach(
            step -> table.row(step.ok() ? "ok" : "FAIL", step.name(), step.host(), step.actual()));
    StepView last = result.steps().getLast();
    return table.format()
        + transitions(result)
        + (result.ok()
            ? "\nno problem found\n"
            : "\nexpected: %s\nfix: %s\n"
                .formatted(
                    Table.printable(last.expected()),
                    Table.printable(String.valueOf(last.hint()))));
  }

  private static String transitions(ExplainView result) {
    Table table = new Table("HOST", "TIME", "TRANSITION", "PATH", "REASON");
    boolean any = false;
    for (StepView step : result.steps()) {
      if (step.transitions() != null) {
        any |= !step.transitions().isEmpty();
        step.transitions()
            .forEach(t ->
                table.row(step.host(), t.time(), t.from() + " -> " + t.to(), t.path(), t.reason()));
      }
    }
    return any ? "\n" + table.format() : "";
  }

  @Override
  protected int exitCode(ExplainView result) {
    return result.ok() ? ExitCodes.DONE : ErrorKind.NOT_FOUND_OR_FALSE.exitCode();
  }
}
