package io.weft.lab.cli;

import io.weft.lab.Lab;
import io.weft.lab.LabView;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code weft lab} commands that inject disk faults. */
final class LabDiskCommands {
  private LabDiskCommands() {}

  @Command(
      name = "powercut",
      description =
          "Kill agents and discard their unsynced writes. Requires a lab created with --disks.",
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
        "Temporarily block disk writes on hosts. Requires a lab created with --disks.",
        "If interrupted, writes stay blocked until the next 'lab stall' or 'lab down'."
      },
      footer = {"", "Example:", "  weft lab stall 2 --millis 3000"})
  static final class Stall extends LabCommand.HostsChange {
    private static final int MAX_MILLIS = 600_000;

    @Option(
        names = "--millis",
        paramLabel = "N",
        required = true,
        description = "Duration in milliseconds.")
    private int millis;

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      if (millis < 0 || millis > MAX_MILLIS) {
        throw new ApiException(ErrorKind.USAGE, "--millis must be 0 to " + MAX_MILLIS);
      }
      return lab.stall(millis, numbers);
    }
  }
}
