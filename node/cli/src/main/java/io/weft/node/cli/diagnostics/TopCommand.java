package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    description = {
      "Show hosts, traffic, endpoints, events and containers' packet loss live.",
      "Without a terminal, or with -o json or yaml, prints one sample."
    },
    footer = {"", "Example:", "  weft top --interval 2s"})
public final class TopCommand implements Callable<Integer> {
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_INTERVAL = Duration.ofHours(1);

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = {"-i", "--interval"},
      paramLabel = "DURATION",
      converter = DurationConverter.OrSeconds.class,
      description = "Refresh interval (default: 1s).")
  private Duration interval = Duration.ofSeconds(1);

  @Option(names = "--once", description = "Print one sample and exit.")
  private boolean once;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
      throw new ApiException(ErrorKind.USAGE, "--interval must be from 100ms to 1h");
    }
    TopModel model = new TopModel(socket.client().local());
    model.sample(false); // fails before the screen is cleared
    if (!once && output.isForPeople()) {
      try (Terminal terminal =
          TerminalBuilder.builder()
              .provider("ffm")
              .systemOutput(TerminalBuilder.SystemOutput.SysOut)
              .dumb(true)
              .build()) {
        if (!terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
          new TopScreen(terminal, model).run(interval);
          return ExitCodes.DONE;
        }
      }
    }
    model.sample(true);
    Thread.sleep(interval);
    TopModel.Sample sample = model.sample(true);
    output.print(
        sample,
        () ->
            String.join("\n", TopModel.header(sample))
                + "\n\n"
                + model.table(TopModel.Page.HOSTS, sample, false)
                + (sample.containers().isEmpty()
                    ? ""
                    : "\n" + ContainerRates.table(sample.containers())));
    return ExitCodes.DONE;
  }
}
