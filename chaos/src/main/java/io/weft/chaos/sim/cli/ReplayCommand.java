package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.simulator.experiment.Availability;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weft sim replay}. */
@Command(
    name = "replay",
    description = {
      "Run a scenario and print each step, up to the violation.",
      "With '-o json' only the result is printed; 'run --trace FILE' writes the steps as JSON.",
      "Exit codes are the same as for 'run'."
    },
    footer = {"", "Example:", "  weft sim replay shrunk.yaml --host 3 --from 40"})
final class ReplayCommand implements Callable<Integer> {
  @Mixin private final ScenarioOption scenario = new ScenarioOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(names = "--seed", paramLabel = "N", description = "Default: the scenario's seed.")
  private @Nullable Long seed;

  @Option(
      names = "--host",
      paramLabel = "H",
      description = "Show only this host, by number or name.")
  private @Nullable String named;

  private @Nullable Integer host;

  @Option(
      names = "--from",
      paramLabel = "SECONDS",
      description = "Show events from this virtual time.")
  private double fromSeconds;

  @Option(
      names = "--to",
      paramLabel = "SECONDS",
      description = "Show events up to this virtual time.")
  private double toSeconds = Double.MAX_VALUE;

  @Option(names = "--views", description = "Include each host's view of the membership.")
  private boolean views;

  @Option(names = "--messages", description = "Include datagrams and messages.")
  private boolean messages;

  @Override
  public Integer call() throws IOException {
    Optional<ScenarioOption.Source> source = scenario.read();
    if (source.isEmpty()) {
      return Exit.USAGE;
    }
    long chosen = seed == null ? source.get().defaultSeed() : seed;
    Scenario concrete = source.get().at(chosen);
    host = followed(concrete.hosts());
    if (fromSeconds > toSeconds) {
      throw new ApiException(ErrorKind.USAGE, "--from must not be after --to");
    }
    boolean text = output.format() == OutputFormat.table;
    Runs.quietly();
    Availability availability = Availability.forDuration(concrete.endMillis());
    RunObserver writes = availability.observer(concrete);
    RunObserver observer = text ? Observers.all(List.of(new Teller(), writes)) : writes;
    RunResult result = Runs.run(concrete, chosen, observer);
    RunView view = RunView.of(result, availability, null, source.get().replay(chosen));
    output.print(view, () -> RunText.of(view, concrete));
    return result.holds() ? Exit.HOLDS : Exit.VIOLATED;
  }

  private @Nullable Integer followed(List<ScenarioHost> hosts) {
    String wanted = named;
    if (wanted == null) {
      return null;
    }
    return hosts.stream()
        .filter(each -> wanted.equals(each.name()) || wanted.equals("" + each.number()))
        .map(ScenarioHost::number)
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.USAGE,
                "unknown --host '%s'; the scenario has hosts %s"
                    .formatted(
                        wanted,
                        hosts.stream()
                            .map(each -> "" + each.number())
                            .collect(Collectors.joining(", ")))));
  }

  /** Prints events as they occur. */
  private final class Teller implements RunObserver {
    private final PrintWriter out = output.out();

    private void tell(long atNanos, String who, String what) {
      double seconds = atNanos / 1e9;
      if (seconds >= fromSeconds && seconds <= toSeconds) {
        out.printf(Locale.ROOT, "%11.6f  %-7s  %s%n", seconds, who, what);
      }
    }

    private boolean concerns(int number) {
      return host == null || number == host;
    }

    @Override
    public void event(long atNanos, String kind, int number, String detail) {
      if (concerns(number)) {
        tell(atNanos, number == 0 ? "-" : "host " + number, kind + "  " + detail);
      }
    }

    @Override
    public void fault(long atNanos, long untilNanos, String kind, String detail) {
      String until =
          untilNanos == 0 ? "" : String.format(Locale.ROOT, " until %.3f", untilNanos / 1e9);
      tell(atNanos, "FAULT", kind + until + "  " + detail);
    }

    @Override
    public void view(long atNanos, int number, Map<Integer, String> statesOfOthers) {
      if (views && concerns(number)) {
        tell(atNanos, "host " + number, "believes  " + new TreeMap<>(statesOfOthers));
      }
    }

    @Override
    public void message(long atNanos, int from, int to, String channel, int bytes) {
      if (messages && (concerns(from) || concerns(to))) {
        tell(atNanos, from + ">" + to, channel + "  " + bytes + " bytes");
      }
    }
  }
}
