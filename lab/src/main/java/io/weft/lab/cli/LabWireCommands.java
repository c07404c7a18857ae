package io.weft.lab.cli;

import io.weft.lab.Lab;
import io.weft.lab.LabView;
import io.weft.lab.Partition;
import io.weft.lab.WireProtocol;
import io.weft.lab.WireView;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.table.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code weft lab} commands that disturb or capture underlay traffic. */
final class LabWireCommands {
  private LabWireCommands() {}

  @Command(
      name = "partition",
      description = {
        "Partition the hosts into groups, replacing any existing partition.",
        "Groups may overlap; a host in no group is isolated."
      },
      footer = {"", "Example:", "  weft lab partition 1,2/3,4"})
  static final class Cut extends LabCommand.Change {
    @Parameters(
        paramLabel = "GROUPS",
        description = "Separate hosts with commas and groups with slashes.")
    private String groups = "";

    @Option(
        names = "--one-way",
        description = "Drop only traffic from the first group to the others.")
    private boolean oneWay;

    @Option(
        names = "--only",
        paramLabel = "PROTOCOL",
        description = "Drop only this kind of traffic: ${COMPLETION-CANDIDATES}.")
    private @Nullable WireProtocol only;

    @Override
    LabView change(Lab lab) throws IOException {
      return lab.partition(Partition.parse(groups, oneWay, lab.hosts()).limitedTo(only));
    }
  }

  @Command(
      name = "heal",
      description = "Remove all partitions and packet loss.",
      footer = {"", "Example:", "  weft lab heal"})
  static final class Heal extends LabCommand.Change {
    @Override
    LabView change(Lab lab) throws IOException {
      return lab.heal();
    }
  }

  @Command(
      name = "loss",
      description =
          "Drop a percentage of a host's inbound and outbound packets; 0%% disables loss.",
      footer = {"", "Example:", "  weft lab loss 3 20%%"})
  static final class Loss extends LabCommand.Change {
    @Parameters(index = "0", paramLabel = "HOST", description = "Host number.")
    private String host = "";

    @Parameters(index = "1", paramLabel = "PERCENT", description = "0%% to 100%%.")
    private String percent = "";

    @Override
    LabView change(Lab lab) throws IOException {
      int number = Partition.hostNumber(host, lab.hosts());
      String digits = percent.endsWith("%") ? percent.substring(0, percent.length() - 1) : percent;
      try {
        return lab.loss(number, Double.parseDouble(digits));
      } catch (NumberFormatException e) {
        throw new ApiException(
            ErrorKind.USAGE, "'" + percent + "' is not a percentage: use a value such as 20%", e);
      }
    }
  }

  @Command(
      name = "renumber",
      description = {
        "Change the underlay addresses of hosts, as a DHCP server might.",
        "Their agents switch to the new addresses within seconds."
      },
      footer = {"", "Example:", "  weft lab renumber 3"})
  static final class Renumber extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.renumber(numbers);
    }
  }

  @Command(
      name = "rebind",
      description = "Give the NATs of hosts new public addresses, dropping all their mappings.",
      footer = {"", "Example:", "  weft lab rebind 3"})
  static final class Rebind extends LabCommand.HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.rebind(numbers);
    }
  }

  @Command(
      name = "wire",
      description = {
        "Count underlay packets by type.",
        "With --find, exits 1 if any packet contains the text in plaintext."
      },
      footer = {"", "Example:", "  weft lab wire --seconds 5 --find secret"})
  static final class Wire implements Callable<Integer> {
    @Mixin private final LabCommand.LabName name = new LabCommand.LabName();
    @Mixin private final OutputOption output = new OutputOption();

    @Option(
        names = "--seconds",
        paramLabel = "N",
        defaultValue = "5",
        description = "Capture duration (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--find", paramLabel = "TEXT", description = "Plaintext to search for.")
    private String text = "";

    @Override
    public Integer call() {
      if (seconds < 1) {
        throw new ApiException(ErrorKind.USAGE, "--seconds must be at least 1");
      }
      WireView view =
          name.lab()
              .listen(text.getBytes(StandardCharsets.UTF_8), TimeUnit.SECONDS.toMillis(seconds));
      output.print(view, () -> text(view));
      return view.found() == null || view.found() == 0
          ? ExitCodes.DONE
          : ErrorKind.NOT_FOUND_OR_FALSE.exitCode();
    }

    private String text(WireView view) {
      Table table = new Table("KIND", "PACKETS");
      view.packets().forEach((kind, count) -> table.row(kind, count));
      return table.format()
          + (view.found() == null
              ? ""
              : "'" + text + "' in plaintext: " + view.found() + " packets\n")
          + (view.foundIn().isEmpty() ? "" : "by kind: " + view.foundIn() + "\n")
          + (view.missed() == 0 ? "" : view.missed() + " frames were dropped by the capture\n");
    }
  }
}
