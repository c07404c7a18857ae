package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.VerifyCheckView;
import io.weft.node.api.view.VerifyRequest;
import io.weft.node.api.view.VerifyView;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description = {
      "Test the cluster with real traffic on a temporary network.",
      "Checks packets, DNS, services and policy within and between hosts. Exits 1 on a failure."
    },
    footer = {"", "Examples:", "  weft verify", "  weft verify host1 host7 -o json"})
public final class VerifyCommand implements Callable<Integer> {
  private static final String PATH = "/v1/verifications";

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(paramLabel = "HOST", description = "Test only these hosts, by name or ID.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--sample",
      paramLabel = "N",
      description =
          "Number of hosts to test, at most "
              + VerifyRequest.MAX_HOSTS
              + " (default: "
              + VerifyRequest.DEFAULT_SAMPLE
              + ").")
  private @Nullable Integer sample;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.OrSeconds.class,
      description =
          "How long to retry each check, from 1s to 10m (default: "
              + VerifyRequest.DEFAULT_TIMEOUT_SECONDS
              + "s).")
  private Duration timeout = Duration.ofSeconds(VerifyRequest.DEFAULT_TIMEOUT_SECONDS);

  @Override
  public Integer call() {
    ApiClient client = socket.client();
    VerifyView started =
        client.call(
            "POST", PATH, new VerifyRequest(hosts, sample, timeout.toMillis()), VerifyView.class);
    show(
        "testing %d of %d hosts: %s"
            .formatted(
                started.hosts().size(),
                started.clusterHosts(),
                String.join(", ", started.hosts())));
    VerifyView result = follow(client, started.id());
    output.print(
        result, () -> "\n" + (result.ok() ? "ok: " : "FAILED: ") + tally(result.checks()) + "\n");
    return result.ok() ? ExitCodes.DONE : ErrorKind.NOT_FOUND_OR_FALSE.exitCode();
  }

  private VerifyView follow(ApiClient client, String id) {
    Set<String> announced = new HashSet<>();
    int shown = 0;
    VerifyView view;
    do {
      view = client.get(PATH + "/" + id + "?after=" + shown, VerifyView.class);
      String running = view.running();
      if (view.checks().size() == shown && running != null && announced.add(running)) {
        row("...", running, "waiting");
      }
      view.checks().stream()
          .skip(shown)
          .collect(
              Collectors.groupingBy(VerifyCheckView::name, LinkedHashMap::new, Collectors.toList()))
          .forEach(this::showGroup);
      shown = view.checks().size();
    } while (!view.done());
    return view;
  }

  private void showGroup(String name, List<VerifyCheckView> checks) {
    List<VerifyCheckView> failed = with(VerifyCheckView.FAILED, checks);
    String otherwise = with(VerifyCheckView.OK, checks).isEmpty() ? "skip" : "ok";
    row(failed.isEmpty() ? otherwise : "FAIL", name, tally(checks));
    for (VerifyCheckView check : failed) {
      show(
          "      %s%s: %s"
              .formatted(
                  check.from(), check.to() == null ? "" : " -> " + check.to(), check.detail()));
      show("        fix: " + check.hint());
    }
  }

  private static String tally(List<VerifyCheckView> checks) {
    int failed = with(VerifyCheckView.FAILED, checks).size();
    int skipped = with(VerifyCheckView.SKIPPED, checks).size();
    return with(VerifyCheckView.OK, checks).size()
        + " passed"
        + (failed > 0 ? ", " + failed + " failed" : "")
        + (skipped > 0 ? ", " + skipped + " skipped" : "");
  }

  private static List<VerifyCheckView> with(String result, List<VerifyCheckView> checks) {
    return checks.stream().filter(check -> check.result().equals(result)).toList();
  }

  private void row(String result, String name, String text) {
    show("%-4s  %-16s  %s".formatted(result, name, text));
  }

  private void show(String line) {
    if (output.isForPeople()) {
      output.out().println(Table.printable(line));
      output.out().flush();
    }
  }
}
