package io.weft.node.commands;

import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.lifecycle.HostConfig;
import io.weft.node.lifecycle.HostDown;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "down",
    description = {
      "Stop this host's agent and tunnels, and its start at boot.",
      "The host stays in the cluster and its containers keep their addresses; 'weft up' reconnects them.",
      "To leave the cluster, use 'weft leave'."
    },
    footer = {"", "Example:", "  weft down"})
public final class DownCommand implements Callable<Integer> {
  @Mixin private final ConfigOption config = new ConfigOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean stopped =
        HostDown.run(HostConfig.load(config.file(), config.overrides()), output::note);
    output.print(
        Map.of("changed", stopped),
        () ->
            stopped
                ? "Weft is down; 'weft up' starts it again\n"
                : "Weft is down; no agent was running\n");
    return ExitCodes.DONE;
  }
}
