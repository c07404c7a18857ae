package io.weft.lab.cli;

import io.weft.lab.Lab;
import io.weft.lab.LabView;
import io.weft.lab.Partition;
import io.weft.node.cli.WeftMain;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.node.table.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lab",
    description = {
      "Run a test cluster of real agents on this machine, one network namespace per host.",
      "Hosts are numbered 1..N."
    },
    subcommands = {
      LabCommand.Up.class,
      LabCommand.Exec.class,
      LabWireCommands.Cut.class,
      LabWireCommands.Heal.class,
      LabWireCommands.Loss.class,
      LabAgentCommands.Kill.class,
      LabAgentCommands.Stop.class,
      LabAgentCommands.Cont.class,
      LabAgentCommands.Start.class,
      LabWireCommands.Renumber.class,
      LabWireCommands.Rebind.class,
      LabAgentCommands.Rejoin.class,
      LabAgentCommands.Clock.class,
      LabDiskCommands.PowerCut.class,
      LabDiskCommands.Stall.class,
      LabCommand.Netns.class,
      LabWireCommands.Wire.class,
      LabCommand.Status.class,
      LabCommand.Down.class
    },
    footer = {"", "Example:", "  weft lab up --hosts 5"})
final class LabCommand extends CommandGroup {
  private static final int COMMAND_NOT_FOUND = 127;

  static final class LabName {
    @Option(
        names = "--name",
        paramLabel = "L",
        defaultValue = "default",
        description = "Lab name (default: ${DEFAULT-VALUE}).")
    private String name = "default";

    Lab lab() {
      return new Lab(name, AgentProgram.ofThisProcess(WeftMain.class.getName()));
    }

    String name() {
      return name;
    }
  }

  /** Selects the build of newly started agents. */
  static final class Build {
    @Option(
        names = "--build",
        paramLabel = "WEFT",
        description = "Run the agents with the 'weft' launcher of another build.")
    private @Nullable Path launcher;

    @Option(
        names = "--max-feature-level",
        paramLabel = "N",
        description = "Set the agents' maxFeatureLevel, to keep a downgrade possible.")
    private @Nullable Integer maxFeatureLevel;

    Lab of(Lab lab) {
      Lab chosen = launcher == null ? lab : lab.running(AgentProgram.ofLauncher(launcher));
      return maxFeatureLevel == null ? chosen : chosen.withMaxFeatureLevel(maxFeatureLevel);
    }
  }

  /** A command that changes a lab and prints its status. */
  abstract static class Change implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final OutputOption output = new OutputOption();

    abstract LabView change(Lab lab) throws IOException;

    @Override
    public final Integer call() throws IOException {
      LabView view = change(name.lab());
      output.print(view, () -> text(view));
      return ExitCodes.DONE;
    }
  }

  abstract static class HostsChange extends Change {
    @Parameters(paramLabel = "HOST", arity = "1..*", description = "Host numbers.")
    private List<String> hosts = List.of();

    abstract LabView change(Lab lab, int... numbers) throws IOException;

    @Override
    final LabView change(Lab lab) throws IOException {
      int count = lab.hosts();
      return change(
          lab, hosts.stream().mapToInt(host -> Partition.hostNumber(host, count)).toArray());
    }
  }

  static String text(LabView view) {
    Table table = new Table("HOST", "STATE", "PID", "ADDRESS", "NETNS", "SOCKET");
    for (LabView.Host h : view.hosts()) {
      table.row(h.host(), h.state(), h.pid(), h.address(), h.netns(), h.socket());
    }
    StringBuilder text = new StringBuilder(table.format());
    view.nats()
        .forEach(nat -> text.append("nat: " + nat.options() + " at " + nat.address() + "\n"));
    if (!view.cuts().isEmpty()) {
      text.append("cut:");
      view.cuts().forEach(cut -> text.append(' ').append(cut.from()).append("->").append(cut.to()));
      text.append(view.cutOnly() == null ? "\n" : " (" + view.cutOnly() + " only)\n");
    }
    view.lossPercent()
        .forEach((host, percent) ->
            text.append("loss: host ").append(host).append(' ').append(percent).append("%\n"));
    return text.toString();
  }

  @Command(
      name = "up",
      description =
          "Create a lab, join its hosts into a cluster and wait for membership to converge.",
      footer = {"", "Example:", "  weft lab up --hosts 5 --driver user"})
  static final class Up implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final LabShapeOptions shape = new LabShapeOptions();
    @Mixin private final Build build = new Build();
    @Mixin private final OutputOption output = new OutputOption();

    @Option(names = "--keep-failed", description = "Keep the lab if it fails to start.")
    private boolean keepFailed;

    @Override
    public Integer call() throws IOException {
      long startNanos = System.nanoTime();
      LabView view =
          build
              .of(name.lab())
              .up(
                  shape.options(name.name()),
                  (step, detail) -> tell(startNanos, detail),
                  keepFailed);
      output.print(view, () -> text(view));
      return ExitCodes.DONE;
    }

    private void tell(long startNanos, String detail) {
      if (output.format() == OutputFormat.table) {
        double seconds = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) / 1000.0;
        PrintWriter out = output.out();
        out.printf(Locale.ROOT, "%7.2f s  %s%n", seconds, detail);
        out.flush();
      }
    }
  }

  @Command(
      name = "exec",
      description = {
        "Run a command in a host's network namespace, with WEFT_SOCKET set for its agent.",
        "Exits with the command's exit code."
      },
      footer = {"", "Example:", "  weft lab exec 2 -- weft members"})
  static final class Exec implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();

    @Parameters(index = "0", paramLabel = "HOST", description = "Host number.")
    private String host = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "CMD", description = "Command to run.")
    private List<String> command = List.of();

    @Override
    public Integer call() {
      Lab lab = name.lab();
      int number = Partition.hostNumber(host, lab.hosts());
      try {
        lab.become(number, command);
        throw new IllegalStateException("exec returned unexpectedly");
      } catch (IOException e) {
        System.err.println(
            "weft: cannot run " + command.getFirst() + ": check that it exists and is executable");
        return COMMAND_NOT_FOUND;
      }
    }
  }

  @Command(
      name = "netns",
      description = {
        "Create a network namespace for an endpoint and print its path for 'weft attach'.",
        "The namespace is removed with the lab."
      },
      footer = {
        "",
        "Example:",
        "  weft lab exec 1 -- weft attach blue --netns \"$(weft lab netns)\""
      })
  static final class Netns implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final OutputOption output = new OutputOption();

    record Created(String netns) {}

    @Override
    public Integer call() throws IOException {
      Created made = new Created(name.lab().newEndpointNamespace().toString());
      output.print(made, () -> made.netns() + "\n");
      return ExitCodes.DONE;
    }
  }

  @Command(
      name = "status",
      description = "Show the hosts, their agents and namespaces.",
      footer = {"", "Example:", "  weft lab status -o json"})
  static final class Status extends Change {
    @Override
    LabView change(Lab lab) {
      return lab.status();
    }
  }

  @Command(
      name = "down",
      description = "Remove the lab and all its resources, if it exists.",
      footer = {"", "Example:", "  weft lab down"})
  static final class Down implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final OutputOption output = new OutputOption();

    record Removed(String name, boolean removed) {}

    @Override
    public Integer call() throws IOException {
      Removed removed = new Removed(name.name(), name.lab().down());
      output.print(
          removed,
          () -> "lab " + removed.name() + (removed.removed() ? " is removed\n" : " was not up\n"));
      return ExitCodes.DONE;
    }
  }
}
