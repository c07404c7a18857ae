package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.lab.Lab;
import io.weft.node.lab.LabView;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code weft lab} does to hosts' agents. */
final class LabAgentCommands {
  private LabAgentCommands() {}

  @Command(
      name = "kill",
      description = "End agents at once (SIGKILL); nothing is done where one is dead.",
      footer = {"", "Example:", "  weft lab kill 1 2 3"})
  static final class Kill extends LabCommand.HostsChange {
    @Option(names = "--term", description = "In order (SIGTERM), as a service manager ends them.")
    private boolean term;

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return term ? lab.terminate(numbers) : lab.kill(numbers);
    }
  }

  @Command(
      name = "stop",
      description = "Freeze agents (SIGSTOP); nothing is done where one is frozen.",
      footer = {"", "Example:", "  weft lab stop 2"})
  static final class Stop extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.stop(numbers);
    }
  }

  @Command(
      name = "cont",
      description = "Let frozen agents go on (SIGCONT); nothing is done where one runs.",
      footer = {"", "Example:", "  weft lab cont 2"})
  static final class Cont extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.cont(numbers);
    }
  }

  @Command(
      name = "start",
      description = "Start agents again after they were killed; nothing is done where one runs.",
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
      description = {
        "Put the wall clocks of hosts' agents off from the machine's, in a lab built with --clocks."
      },
      footer = {"", "Example:", "  weft lab clock 2 3 --by=-90"})
  static final class Clock extends LabCommand.HostsChange {
    private static final double MOST_SECONDS = 1e9;

    @Option(
        names = "--by",
        paramLabel = "SECONDS",
        required = true,
        description = "How far ahead, behind when negative; 0 for the machine's time.")
    private double seconds;

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      if (!(Math.abs(seconds) <= MOST_SECONDS)) {
        throw new ApiException(ErrorKind.USAGE, "--by is up to 1000000000 seconds either way");
      }
      return lab.clock(Math.round(seconds * 1_000), numbers);
    }
  }

  @Command(
      name = "rejoin",
      description = {
        "Have hosts leave the cluster for good, and join it again as new ones with empty disks.",
        "Their endpoints end with that."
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
