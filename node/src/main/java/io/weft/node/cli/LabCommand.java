package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.lab.AgentProgram;
import io.weft.node.lab.Lab;
import io.weft.node.lab.LabView;
import io.weft.node.lab.Partition;
import io.weft.node.lab.WireProtocol;
import io.weft.node.lab.WireView;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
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

/** {@code weft lab ...}. */
@Command(
    name = "lab",
    description = {
      "A cluster of real agents on this machine, a network namespace per host, to experiment on.",
      "Hosts are 1..N."
    },
    subcommands = {
      LabCommand.Up.class,
      LabCommand.Exec.class,
      LabCommand.Cut.class,
      LabCommand.Heal.class,
      LabCommand.Loss.class,
      LabCommand.Kill.class,
      LabCommand.Stop.class,
      LabCommand.Cont.class,
      LabCommand.Start.class,
      LabCommand.Renumber.class,
      LabCommand.Rejoin.class,
      LabCommand.Clock.class,
      LabDiskCommands.PowerCut.class,
      LabDiskCommands.Stall.class,
      LabCommand.Netns.class,
      LabCommand.Wire.class,
      LabCommand.Status.class,
      LabCommand.Down.class
    },
    footer = {"", "Example:", "  weft lab up --hosts 5"})
final class LabCommand extends CommandGroup {
  private static final int COMMAND_NOT_FOUND = 127;

  /** Which lab. */
  static final class LabName {
    @Option(
        names = "--name",
        paramLabel = "L",
        defaultValue = "default",
        description = "Which lab, when there are several (default: ${DEFAULT-VALUE}).")
    private String name = "default";

    Lab lab() {
      return new Lab(name, AgentProgram.ofThisProcess(WeftMain.class.getName()));
    }

    String name() {
      return name;
    }
  }

  /** Which build the agents are of that a command starts. */
  static final class Build {
    @Option(
        names = "--build",
        paramLabel = "WEFT",
        description = "Run the agents by the 'weft' of another build.")
    private @Nullable Path launcher;

    Lab of(Lab lab) {
      return launcher == null ? lab : lab.running(AgentProgram.ofLauncher(launcher));
    }
  }

  /** Commands that change a lab and then show it. */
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

  /** Commands that do the same to several hosts at once. */
  abstract static class HostsChange extends Change {
    @Parameters(paramLabel = "HOST", arity = "1..*", description = "Their numbers.")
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
    if (!view.cuts().isEmpty()) {
      text.append("cut:");
      view.cuts().forEach(cut -> text.append(' ').append(cut.from()).append("->").append(cut.to()));
      text.append(view.cutOnly() == null ? "\n" : " (" + view.cutOnly() + " only)\n");
    }
    view.lossPercent()
        .forEach(
            (host, percent) ->
                text.append("loss: host ").append(host).append(' ').append(percent).append("%\n"));
    return text.toString();
  }

  @Command(
      name = "up",
      description = "Build a lab, join all hosts to one cluster, wait until all see all.",
      footer = {"", "Example:", "  weft lab up --hosts 5 --driver user"})
  static final class Up implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final LabShapeOptions shape = new LabShapeOptions();
    @Mixin private final Build build = new Build();
    @Mixin private final OutputOption output = new OutputOption();

    @Option(names = "--keep-failed", description = "Leave what was built when it does not come up.")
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
        "Run a command on a host, in its network namespace, with WEFT_SOCKET set to its agent's.",
        "Ends with the command's own exit code."
      },
      footer = {"", "Example:", "  weft lab exec 2 -- weft members"})
  static final class Exec implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();

    @Parameters(index = "0", paramLabel = "HOST", description = "Its number.")
    private String host = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "CMD", description = "What to run.")
    private List<String> command = List.of();

    @Override
    public Integer call() {
      Lab lab = name.lab();
      int number = Partition.hostNumber(host, lab.hosts());
      try {
        lab.become(number, command);
        throw new IllegalStateException("a process that became another goes on");
      } catch (IOException e) {
        System.err.println(
            "weft: cannot run " + command.getFirst() + ": is it there and executable?");
        return COMMAND_NOT_FOUND;
      }
    }
  }

  @Command(
      name = "partition",
      description = {
        "Cut groups of hosts from each other, in the place of any former partition.",
        "Groups may overlap; a host in no group is cut off."
      },
      footer = {"", "Example:", "  weft lab partition 1,2/3,4"})
  static final class Cut extends Change {
    @Parameters(paramLabel = "GROUPS", description = "Hosts by comma, groups by slash.")
    private String groups = "";

    @Option(
        names = "--one-way",
        description = "Lose only what the first group sends to the others.")
    private boolean oneWay;

    @Option(
        names = "--only",
        paramLabel = "PROTOCOL",
        description = "Lose only ${COMPLETION-CANDIDATES}; all else passes.")
    private @Nullable WireProtocol only;

    @Override
    LabView change(Lab lab) throws IOException {
      return lab.partition(Partition.parse(groups, oneWay, lab.hosts()).limitedTo(only));
    }
  }

  @Command(
      name = "heal",
      description = "End partition and loss.",
      footer = {"", "Example:", "  weft lab heal"})
  static final class Heal extends Change {
    @Override
    LabView change(Lab lab) throws IOException {
      return lab.heal();
    }
  }

  @Command(
      name = "loss",
      description = "Lose a share of what a host sends and of what it is sent; 0%% ends it.",
      footer = {"", "Example:", "  weft lab loss 3 20%%"})
  static final class Loss extends Change {
    @Parameters(index = "0", paramLabel = "HOST", description = "Its number.")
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
            ErrorKind.USAGE, "'" + percent + "' is no share: write for example 20%", e);
      }
    }
  }

  @Command(
      name = "kill",
      description = "End agents at once (SIGKILL); nothing is done where one is dead.",
      footer = {"", "Example:", "  weft lab kill 1 2 3"})
  static final class Kill extends HostsChange {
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
  static final class Stop extends HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.stop(numbers);
    }
  }

  @Command(
      name = "cont",
      description = "Let frozen agents go on (SIGCONT); nothing is done where one runs.",
      footer = {"", "Example:", "  weft lab cont 2"})
  static final class Cont extends HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.cont(numbers);
    }
  }

  @Command(
      name = "start",
      description = "Start agents again after they were killed; nothing is done where one runs.",
      footer = {"", "Example:", "  weft lab start 2"})
  static final class Start extends HostsChange {
    @Mixin private final Build build = new Build();

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return build.of(lab).start(numbers);
    }
  }

  @Command(
      name = "renumber",
      description = {
        "Give hosts other addresses on the underlay, as a DHCP server may.",
        "Their agents notice within seconds, and go on at the new ones."
      },
      footer = {"", "Example:", "  weft lab renumber 3"})
  static final class Renumber extends HostsChange {
    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return lab.renumber(numbers);
    }
  }

  @Command(
      name = "clock",
      description = {
        "Put the wall clocks of hosts' agents off from the machine's, in a lab built with --clocks."
      },
      footer = {"", "Example:", "  weft lab clock 2 3 --by=-90"})
  static final class Clock extends HostsChange {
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
  static final class Rejoin extends HostsChange {
    @Mixin private final Build build = new Build();

    @Override
    LabView change(Lab lab, int... numbers) throws IOException {
      return build.of(lab).rejoin(numbers);
    }
  }

  @Command(
      name = "netns",
      description = {
        "Make a network namespace for an endpoint, and print its path as 'weft attach' takes it.",
        "It lasts until the lab is taken down."
      },
      footer = {
        "",
        "Example:",
        "  weft lab exec 1 -- weft attach blue --netns \"$(weft lab netns)\""
      })
  static final class Netns implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final OutputOption output = new OutputOption();

    /** Where it is. */
    record Made(String netns) {}

    @Override
    public Integer call() throws IOException {
      Made made = new Made(name.lab().newEndpointNamespace().toString());
      output.print(made, () -> made.netns() + "\n");
      return ExitCodes.DONE;
    }
  }

  @Command(
      name = "wire",
      description = {
        "Count what passes between the hosts, by kind.",
        "With --find: exit code 1 when the text was in any packet in clear."
      },
      footer = {"", "Example:", "  weft lab wire --seconds 5 --find secret"})
  static final class Wire implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final OutputOption output = new OutputOption();

    @Option(
        names = "--seconds",
        paramLabel = "N",
        defaultValue = "5",
        description = "For how long; default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(names = "--find", paramLabel = "TEXT", description = "What to look for in clear.")
    private String text = "";

    @Override
    public Integer call() {
      if (seconds < 1) {
        throw new ApiException(ErrorKind.USAGE, "--seconds is at least 1");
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
          + (view.found() == null ? "" : "'" + text + "' in clear: " + view.found() + " packets\n");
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
      description = "Remove the lab with all that belongs to it; does nothing when there is none.",
      footer = {"", "Example:", "  weft lab down"})
  static final class Down implements Callable<Integer> {
    @Mixin private final LabName name = new LabName();
    @Mixin private final OutputOption output = new OutputOption();

    /** What was done. */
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
