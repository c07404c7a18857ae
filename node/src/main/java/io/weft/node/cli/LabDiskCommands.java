package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.lab.Lab;
import io.weft.node.lab.LabView;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What {@code weft lab} does to hosts' disks. */
final class LabDiskCommands {
  private LabDiskCommands() {}

  @Command(
      name = "powercut",
      description =
          "End agents at once, and lose what they have not synced, in a lab built with --disks.",
      footer = {"", "Example:", "  weft lab powercut 1 2 3"})
  static final class PowerCut extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.cutPower(numbers);
    }
  }

  @Command(
      name = "stall",
      description = {
        "Have all writes to hosts' disks wait for a while, in a lab built with --disks.",
        "If this is cut short they wait until the next 'lab stall' or 'lab down'."
      },
      footer = {"", "Example:", "  weft lab stall 2 --millis 3000"})
  static final class Stall extends LabCommand.HostsChange {
    private static final int MOST_MILLIS = 600_000;

    @Option(names = "--millis", paramLabel = "N", required = true, description = "For how long.")
    private int millis;

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      if (millis < 0 || millis > MOST_MILLIS) {
        throw new ApiException(ErrorKind.USAGE, "--millis is 0 to " + MOST_MILLIS);
      }
      return lab.stall(millis, numbers);
    }
  }
}
