package io.weft.node.commands;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.StatusView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.node.lifecycle.Daemon;
import io.weft.node.lifecycle.HostConfig;
import io.weft.node.lifecycle.HostRestart;
import io.weft.node.lifecycle.LevelHold;
import io.weft.node.table.StatusTable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restart",
    description = {
      "Restart this host's agent without interrupting DNS.",
      "A standby resolver serves the containers until the new agent takes over. Package upgrades run it."
    },
    footer = {"", "Example:", "  weft restart", "  weft restart --hold-level"})
public final class RestartCommand implements Callable<Integer> {
  @Mixin private final ConfigOption config = new ConfigOption();
  @Mixin private final OutputOption output = new OutputOption();

  private final Class<?> main;

  @Option(
      names = "--hold-level",
      description = "Keep the cluster at its current feature level, so that hosts can roll back.")
  private boolean holdLevel;

  @Option(
      names = "--release-level",
      description = "End this host's hold. Once the level has risen, no host can roll back.")
  private boolean releaseLevel;

  public RestartCommand(Class<?> main) {
    this.main = main;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    HostConfig host = HostConfig.load(config.file(), config.overrides());
    if (!Set.of("dataDir").containsAll(host.flags().keySet())) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--set takes only dataDir here: change other settings with 'weft up --set'");
    }
    var program = AgentProgram.ofThisProcess(main.getName());
    if (holdLevel && releaseLevel) {
      throw new ApiException(
          ErrorKind.USAGE, "--hold-level and --release-level are mutually exclusive");
    }
    LevelHold hold = holdLevel ? LevelHold.HOLD : releaseLevel ? LevelHold.RELEASE : LevelHold.KEEP;
    Optional<StatusView> status =
        HostRestart.run(host, new Daemon(program.agentPrefix(), host), hold, output::note);
    String upgrade =
        status
            .flatMap(StatusTable::upgrade)
            .or(() -> status.filter(_ -> holdLevel).map(s -> "held at level " + s.featureLevel()))
            .map(state -> "Upgrade: " + state + "\n")
            .orElse("");
    output.print(Map.of("changed", true), () -> "The agent has restarted\n" + upgrade);
    return ExitCodes.DONE;
  }
}
