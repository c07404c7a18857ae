package io.weft.chaos.cli;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.nemesis.TargetedNemesis;
import io.weft.chaos.run.RunPlan;
import io.weft.chaos.service.AgentClients;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for running against an existing cluster (design/chaos.md). */
final class ServiceOptions {
  /** The backend name in the plan of a run on a live cluster. */
  static final String BACKEND = "service";

  /** The default subnet, which is reserved for benchmarks (RFC 2544, appendix C.2.2). */
  private static final String SUBNET = "198.18.0.0/16";

  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern SIXTEEN = Pattern.compile(OCTET + "\\." + OCTET + "\\.0\\.0/16");
  private static final int FEWEST_SOCKETS = 3;
  private static final List<String> WORKLOADS = List.of("names", "watch");
  private static final List<String> OUTAGES =
      List.of("stop:one", "stop:leader", "roll", "roll:all");

  @Option(
      names = "--socket",
      paramLabel = "PATH",
      description =
          "Test a live cluster through this agent socket, forwarded with 'ssh -L' if needed."
              + " Repeat for at least three hosts.")
  private List<Path> sockets = List.of();

  @Option(
      names = "--subnet",
      paramLabel = "CIDR",
      description = "With --socket: a free /16 for the run's networks; default: " + SUBNET + ".")
  private @Nullable String subnet;

  @Option(
      names = "--stop-with",
      paramLabel = "COMMAND",
      description =
          "With --socket: shell command that stops the agent on $WEFT_HOST. Without it, no agent"
              + " is stopped.")
  private @Nullable String stop;

  @Option(
      names = "--start-with",
      paramLabel = "COMMAND",
      description =
          "With --stop-with: shell command that starts the agent. It is tested on each host first,"
              + " and must do nothing if the agent is running.")
  private @Nullable String start;

  boolean isGiven() {
    return !sockets.isEmpty() || Stream.of(subnet, stop, start).anyMatch(Objects::nonNull);
  }

  /** The options for reaching a live cluster; null if the run creates its own. */
  @Nullable Access access() {
    if (!isGiven()) {
      return null;
    }
    if (sockets.size() < FEWEST_SOCKETS) {
      throw usage("testing a live cluster requires three hosts or more: pass a --socket for each");
    }
    if (subnet != null && !SIXTEEN.matcher(subnet).matches()) {
      throw usage("--subnet must be an IPv4 /16, such as " + SUBNET);
    }
    return new Access(
        sockets.stream().map(path -> path.toAbsolutePath().toString()).toList(),
        List.of(),
        Objects.requireNonNullElse(subnet, SUBNET),
        commands());
  }

  private Access.@Nullable Commands commands() {
    if (stop == null && start == null) {
      return null;
    }
    if (stop == null || start == null || stop.isBlank() || start.isBlank()) {
      throw usage("--stop-with and --start-with must be used together, each with a command");
    }
    return new Access.Commands(stop, start);
  }

  /** The default nemesis: a rolling restart if agents may be stopped, otherwise none. */
  static String nemesis(Access access) {
    return access.commands() == null ? "none" : "roll";
  }

  /**
   * Connects to the agents, and checks that the plan may run against them.
   *
   * @throws ApiException if it may not
   */
  static AgentClients reach(RunPlan plan, Access access) {
    check(plan, access);
    AgentClients reached = AgentClients.of(access.sockets());
    if (!access.nodes().isEmpty() && !access.nodes().equals(reached.nodes())) {
      throw usage(
          "the sockets belong to different hosts than when this run started: start a new run");
    }
    if (access.commands() != null) {
      reached.checkStoppable(plan.hold().mostMillis());
    }
    return reached;
  }

  private static void check(RunPlan plan, Access access) {
    if (!WORKLOADS.contains(plan.workload())) {
      throw usage(
          "a live cluster supports only the workloads names and watch; '%s' needs a lab"
              .formatted(plan.workload()));
    }
    for (List<TargetedNemesis> round : Nemeses.named(plan.nemesis())) {
      String name = round.getFirst().name();
      if (round.size() > 1 || !(OUTAGES.contains(name) || name.startsWith("none"))) {
        throw usage(
            "a live cluster may only lose one agent at a time: use the nemesis roll, stop:one,"
                + " stop:leader or none, or use a lab");
      }
      if (OUTAGES.contains(name) && access.commands() == null) {
        throw usage("'%s' stops agents and requires --stop-with and --start-with".formatted(name));
      }
    }
  }

  private static ApiException usage(String line) {
    return new ApiException(ErrorKind.USAGE, line);
  }
}
