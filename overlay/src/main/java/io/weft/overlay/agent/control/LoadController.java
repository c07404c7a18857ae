package io.weft.overlay.agent.control;

import io.weft.gossip.transport.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Feeds CPU usage to the work budget, and reports lasting starvation. */
public final class LoadController implements Controller {
  public static final String STARVED = "cpu-starved";

  private static final List<String> SYMPTOMS =
      List.of(
          "isolated",
          "hosts-unreachable",
          "gossip-degraded",
          "tunnels-down",
          "tunnels-lossy",
          "tunnels-connecting",
          "tunnels-indirect",
          "not-synchronized");

  /** The lowest stretch that a backlog alone cannot cause. */
  public static final int STARVED_STRETCH = 4;

  public static final String REMEDY =
      "reduce this host's load, or raise the agent's CPU limit or the VM's CPU credits";

  /** How long CPU starvation must last to be reported; longer than the load spike at startup. */
  private static final long REPORT_AFTER_MILLIS = 10_000;

  private final HostContext context;
  private long reportNanos = Long.MAX_VALUE;

  public LoadController(HostContext context) {
    this.context = context;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(HostInput.CpuUsage.class, this::observe);
  }

  private void observe(HostInput.CpuUsage usage) {
    context.budget.observe(context.now(), usage.runNanos(), usage.waitNanos(), usage.delayNanos());
    context.timeouts.setStretch(context.now(), context.budget.stretch());
    if (context.budget.stretch() >= STARVED_STRETCH) {
      reportNanos = Math.min(reportNanos, context.inMillis(REPORT_AFTER_MILLIS));
    } else if (!context.budget.isStarved() || reportNanos > context.now()) {
      reportNanos = Long.MAX_VALUE;
    }
  }

  /** Moves gossip probes and Raft messages to the front of a batch, because peers time them. */
  public static List<HostInput> urgentFirst(List<HostInput> inputs) {
    List<HostInput> ordered = new ArrayList<>();
    List<HostInput> rest = new ArrayList<>();
    // A link's messages keep their order, and follow its opening.
    List<Long> waitingLinks = new ArrayList<>();
    for (HostInput input : inputs) {
      if (isUrgent(input, waitingLinks)) {
        ordered.add(input);
        continue;
      }
      rest.add(input);
      switch (input) {
        case HostInput.Message message -> waitingLinks.add(message.linkId());
        case HostInput.Dialed link -> waitingLinks.add(link.linkId());
        case HostInput.Accepted link -> waitingLinks.add(link.linkId());
        default -> {}
      }
    }
    ordered.addAll(rest);
    return ordered;
  }

  private static boolean isUrgent(HostInput input, List<Long> waitingLinks) {
    return switch (input) {
      case HostInput.Start _, HostInput.Datagram _, HostInput.EngineSends _ -> true;
      case HostInput.Message message ->
          message.channel() == Channel.RAFT && !waitingLinks.contains(message.linkId());
      default -> false;
    };
  }

  /** While the host is starved, replaces the remedies that would blame the network. */
  public static void blameStarvation(List<Problem> problems) {
    if (problems.stream().anyMatch(problem -> problem.code().equals(STARVED))) {
      problems.replaceAll(problem ->
          SYMPTOMS.contains(problem.code())
              ? new Problem(
                  problem.severity(),
                  problem.code(),
                  problem.message(),
                  "this host is short of CPU time, which is the likely cause; fix that first")
              : problem);
    }
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (reportNanos <= context.now()) {
      report.accept(
          Problem.warn(
              STARVED,
              "the agent is short of CPU time, so it connects and detects failures more slowly",
              REMEDY));
    }
  }
}
