package io.weft.lab.cli;

import io.weft.lab.Lab;
import io.weft.lab.LabView;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code weft lab} commands that control agents. */
final class LabAgentCommands {
  private LabAgentCommands() {}

  @Command(
      name = "kill",
      description = "Kill agents (SIGKILL). Skips agents that are not running.",
      footer = {"", "Example:", "  weft lab kill 1 2 3"})
  static final class Kill extends LabCommand.HostsChange {
    @Option(
        names = "--term",
        description = "Shut down gracefully (SIGTERM), as a service manager would.")
    private boolean term;

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return term ? lab.terminate(numbers) : lab.kill(numbers);
    }
  }

  @Command(
      name = "stop",
      description = "Pause agents (SIGSTOP). Skips agents that are already paused.",
      footer = {"", "Example:", "  weft lab stop 2"})
  static final class Stop extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.stop(numbers);
    }
  }

  @Command(
      name = "cont",
      description = "Resume paused agents (SIGCONT). Skips agents that are running.",
      footer = {"", "Example:", "  weft lab cont 2"})
  static final class Cont extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.cont(numbers);
    }
  }

  @Command(
      name = "start",
      description = "Restart killed agents. Skips agents that are running.",
      footer = {"", "Example:", "  weft lab start 2"})
  static final class Start extends LabCommand.HostsChange {
    @Mixin private final LabCommand.Build build = new LabCommand.Build();

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return build.of(lab).start(numbers);
    }
  }

  @Command(
      name = "clock",
      description = {"Offset the wall clocks of agents. Requires a lab created with --clocks."},
      footer = {"", "Example:", "  weft lab clock 2 3 --by=-90"})
  static final class Clock extends LabCommand.HostsChange {
    private static final double MAX_SECONDS = 1e9;

    @Option(
        names = "--by",
        paramLabel = "SECONDS",
        required = true,
        description = "Offset from this machine's time; negative is behind, 0 resets.")
    private double seconds;

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      if (!(Math.abs(seconds) <= MAX_SECONDS)) {
        throw new ApiException(ErrorKind.USAGE, "--by must be within 1000000000 seconds of zero");
      }
      return lab.clock(Math.round(seconds * 1_000), numbers);
    }
  }

  @Command(
      name = "rejoin",
      description = {
        "Make hosts leave the cluster and rejoin as new nodes with empty disks.",
        "Their endpoints are removed."
      },
      footer = {"", "Example:", "  weft lab rejoin 3"})
  static final class Rejoin extends LabCommand.HostsChange {
    @Mixin private final LabCommand.Build build = new LabCommand.Build();

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return build.of(lab).rejoin(numbers);
    }
  }
}
