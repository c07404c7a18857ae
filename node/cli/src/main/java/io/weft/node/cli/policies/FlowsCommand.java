package io.weft.node.cli.policies;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.FlowsView;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "flows",
    description = {
      "Show recent connections and denials of this host's endpoints.",
      "Flows are sampled at a limited rate. With --follow, -o json prints one object per line."
    },
    footer = {
      "",
      "Example:",
      "  weft flows --denied --follow",
      "  weft flows --all-hosts --network blue --audit"
    })
public final class FlowsCommand implements Callable<Integer> {
  private static final long POLL_MILLIS = 250;

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(names = "--denied", description = "Show only what a policy denied, and why.")
  private boolean denied;

  @Option(
      names = {"-f", "--follow"},
      description = "Stream new flows.")
  private boolean follow;

  @Option(names = "--audit", description = "Show only what a policy in audit mode would deny.")
  private boolean audit;

  @Option(names = "--all-hosts", description = "Summarize every host's flows by workload.")
  private boolean allHosts;

  @Option(names = "--network", paramLabel = "NAME", description = "Show only this network.")
  private @Nullable String network;

  @Option(
      names = "--domains",
      negatable = true,
      description = "Show outside destinations by name, and DNS lookups. The default for tables.")
  private @Nullable Boolean domains;

  @Mixin private final ObservationOptions observation = new ObservationOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (allHosts && follow) {
      throw new ApiException(
          ErrorKind.USAGE, "--follow streams one host's flows; omit it or --all-hosts");
    }
    if (!allHosts && (observation.isSet() || network != null)) {
      throw new ApiException(ErrorKind.USAGE, "--network, --since and --label need --all-hosts");
    }
    ApiClient client = socket.client();
    if (allHosts) {
      summarize(client);
      return ExitCodes.DONE;
    }
    if (!follow) {
      FlowsView recent = after(client, 0);
      Table table = table("TIME", "NETWORK", "FROM", "TO", "PORT", "VERDICT", "POLICY");
      recent
          .flows()
          .forEach(f ->
              row(
                  table,
                  f.reason(),
                  f.time(),
                  f.network(),
                  f.from(),
                  f.to(),
                  f.port(),
                  verdict(f),
                  policies(f)));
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
    FlowsView all =
        client.get(
            "/v1/flows?after=" + index + "&denied=" + (denied && !audit) + naming(),
            FlowsView.class);
    return new FlowsView(
        all.flows().stream().filter(flow -> shows(verdict(flow))).toList(), all.index());
  }

  private String naming() {
    return Objects.requireNonNullElse(domains, output.isForPeople()) ? "&domains=true" : "";
  }

  private boolean shows(String verdict) {
    return (!denied && !audit)
        || (denied && verdict.startsWith(WorkloadFlowView.DENIED))
        || (audit && verdict.equals(WorkloadFlowView.WOULD_DENY));
  }

  private void summarize(ApiClient client) {
    WorkloadFlowsView all =
        client.get(
            "/v1/workload-flows" + observation.query(network) + naming(), WorkloadFlowsView.class);
    List<WorkloadFlowView> flows = all.flows().stream().filter(f -> shows(f.outcome())).toList();
    Table table = table("NETWORK", "FROM", "TO", "PORT", "VERDICT", "POLICY", "LAST SEEN");
    for (WorkloadFlowView f : flows) {
      row(
          table,
          f.reason(),
          f.network(),
          f.from().name(),
          f.to().name(),
          f.port(),
          f.outcome(),
          f.policyText(),
          Instant.ofEpochMilli(f.lastSeenMillis()).truncatedTo(ChronoUnit.SECONDS));
    }
    output.print(new WorkloadFlowsView(flows, all.gaps()), table::format);
    all.gaps().forEach(gap -> output.note("incomplete: " + gap));
  }

  private Table table(String... headers) {
    return new Table(
        denied
            ? Stream.concat(Stream.of(headers), Stream.of("REASON")).toArray(String[]::new)
            : headers);
  }

  private void row(Table table, @Nullable String reason, @Nullable Object... cells) {
    @Nullable Object[] withReason = Arrays.copyOf(cells, cells.length + 1);
    withReason[cells.length] = reason;
    table.row(denied ? withReason : cells);
  }

  private static String policies(FlowView flow) {
    return String.join(",", flow.wouldDeny().isEmpty() ? flow.policies() : flow.wouldDeny());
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
                    policies(flow),
                    denied ? Objects.requireNonNullElse(flow.reason(), "") : "")
                .strip()));
  }

  private static String verdict(FlowView flow) {
    if (!flow.wouldDeny().isEmpty()) {
      return WorkloadFlowView.WOULD_DENY;
    }
    return flow.verdict() + (flow.direction() == null ? "" : " (" + flow.direction() + ")");
  }
}
