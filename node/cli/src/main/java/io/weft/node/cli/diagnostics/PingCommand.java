package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PingView;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.NumberConverters;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Listings;
import io.weft.node.table.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "ping",
    description = {
      "Ping a host through its tunnel.",
      "Probes take the path of container traffic. Exits 1 if none is returned."
    },
    footer = {"", "Example:", "  weft ping host2 -c 10 --size 1380"})
public final class PingCommand implements Callable<Integer> {
  record Summary(
      String host, boolean ok, int sent, long received, long lossPercent, List<PingView> probes) {}

  private static final int MAX_COUNT = 100_000;

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(paramLabel = "HOST", description = "Host name, ID or address.")
  private String host = "";

  @Option(
      names = {"-c", "--count"},
      paramLabel = "N",
      description = "Number of probes (default: ${DEFAULT-VALUE}).")
  private int count = 4;

  @Option(
      names = {"-i", "--interval"},
      paramLabel = "DURATION",
      converter = DurationConverter.OrSeconds.class,
      description = "Pause between probes (default: 1s).")
  private Duration interval = Duration.ofSeconds(1);

  @Option(
      names = {"-W", "--timeout"},
      paramLabel = "DURATION",
      converter = DurationConverter.OrSeconds.class,
      description = "Wait for each response, at most 1m (default: 2s).")
  private Duration timeout = Duration.ofSeconds(2);

  @Option(
      names = {"-s", "--size"},
      paramLabel = "BYTES",
      converter = NumberConverters.Bytes.class,
      description = "Packet size, up to the tunnel MTU (default: ${DEFAULT-VALUE}).")
  private int size = PingView.SMALL_BYTES;

  @Override
  public Integer call() throws InterruptedException {
    if (count < 1 || count > MAX_COUNT) {
      throw new ApiException(ErrorKind.USAGE, "--count must be from 1 to " + MAX_COUNT);
    }
    String path =
        "/v1/ping?host="
            + ApiClient.encoded(host)
            + "&size="
            + size
            + "&timeoutMillis="
            + timeout.toMillis();
    List<PingView> probes = new ArrayList<>();
    DoubleSummaryStatistics rtts = new DoubleSummaryStatistics();
    do {
      Thread.sleep(probes.isEmpty() ? Duration.ZERO : interval);
      PingView probe = socket.client().get(path, PingView.class);
      probes.add(probe);
      if (probe.rttMillis() != null) {
        rtts.accept(probe.rttMillis());
      }
      if (output.isForPeople()) {
        output.out().println(Table.printable(line(probe)));
        output.out().flush();
      }
    } while (probes.size() < count && !output.out().checkError());
    int sent = probes.size();
    long received = rtts.getCount();
    Summary summary =
        new Summary(host, received > 0, sent, received, 100 * (sent - received) / sent, probes);
    output.print(summary, () -> text(summary, rtts));
    return summary.ok() ? ExitCodes.DONE : ErrorKind.NOT_FOUND_OR_FALSE.exitCode();
  }

  private static String line(PingView probe) {
    String peer = "%s (%s, %s)".formatted(probe.host(), probe.address(), probe.transport());
    return probe.rttMillis() == null
        ? "no reply from %s: %s".formatted(peer, probe.error())
        : "reply from %s: %d bytes in %s"
            .formatted(peer, probe.bytes(), Listings.rtt(probe.rttMillis()));
  }

  private static String text(Summary summary, DoubleSummaryStatistics rtts) {
    return "%d sent, %d received, %d%% loss"
            .formatted(summary.sent(), summary.received(), summary.lossPercent())
        + (summary.ok()
            ? String.format(
                Locale.ROOT,
                "; min/avg/max %.2f/%.2f/%.2f ms\n",
                rtts.getMin(),
                rtts.getAverage(),
                rtts.getMax())
            : "; 'weft explain' finds the cause\n");
  }
}
