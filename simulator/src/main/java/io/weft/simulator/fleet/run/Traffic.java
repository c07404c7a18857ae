package io.weft.simulator.fleet.run;

import io.weft.simulator.checker.traffic.CaptureChecker;
import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.checker.traffic.TrafficChecker;
import io.weft.simulator.checker.traffic.TrafficResult;
import io.weft.simulator.fleet.checks.FrameWatch;
import io.weft.simulator.fleet.checks.InvariantMonitor;
import io.weft.simulator.fleet.faults.Nemesis;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.PacketWalk;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the chaos suite's {@code traffic} workload and checkers over the model kernels: no
 * unexplained loss, full connectivity after a heal, no plaintext and no duplicates.
 */
final class Traffic {
  /** The first hosts with an endpoint in the network form a full mesh of this size. */
  private static final int MAX_HOSTS = 5;

  /** A relay that was asked to leave may forward for this long. */
  private static final long LEAVING_NANOS = 15_000_000_000L;

  private static final String USER = "talker";

  private final Fleet fleet;
  private final InvariantMonitor monitor;
  private final Nemesis nemesis;
  private final List<Conversation> conversations = new ArrayList<>();

  Traffic(Fleet fleet, InvariantMonitor monitor, Nemesis nemesis) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.nemesis = nemesis;
  }

  void begin(Work.Traffic work) {
    List<Flow.End> ends =
        monitor.truth().view().network(work.network()).stream()
            .flatMap(network -> ends(network.vni()).stream())
            .toList();
    if (ends.size() < 2) {
      fleet.note("skipped: traffic, as no two hosts have an endpoint in " + work.network());
      return;
    }
    Conversation conversation = new Conversation(ends);
    conversations.add(conversation);
    conversation.slot();
  }

  private List<Flow.End> ends(int vni) {
    return fleet.hosts().stream()
        .flatMap(host ->
            host.kernel().ports().values().stream()
                .filter(port -> port.order().vni() == vni)
                .map(port -> new Flow.End(host, port))
                .filter(this::isThere)
                .limit(1))
        .limit(MAX_HOSTS)
        .toList();
  }

  private boolean isThere(Flow.End end) {
    return !nemesis.gone().contains(end.host().number)
        && monitor.ways().isThere(end.host(), end.port());
  }

  /** Runs the checkers at the end of the run. */
  void check() {
    if (conversations.isEmpty()) {
      return;
    }
    boolean steady = conversations.stream().allMatch(each -> each.steadyNanos != null);
    conversations.forEach(Conversation::endRound);
    fleet
        .findings()
        .checkHistory(fleet.history().history(), new CaptureChecker(), new TrafficChecker());
    if (!steady) {
      fleet
          .findings()
          .violated("INV-NET-1", null, "the endpoints do not all reach each other in the end");
    }
  }

  /**
   * Runs in rounds, like the chaos suite. Once all faults are lifted and all flows work, past
   * faults no longer excuse loss, and the next fault starts a new round.
   */
  private final class Conversation {
    private final List<Flow> flows = new ArrayList<>();

    /** The flows whose two endpoints still exist. */
    private final List<Flow> active = new ArrayList<>();

    private final Map<Flow, FrameWatch> watches = new LinkedHashMap<>();
    private long beganNanos = fleet.world().nowNanos();
    private int struck = nemesis.struck();
    private @Nullable Long readyNanos;
    private @Nullable Long steadyNanos;

    Conversation(List<Flow.End> ends) {
      PacketWalk walk = new PacketWalk(fleet);
      for (Flow.End from : ends) {
        ends.stream()
            .filter(to -> !to.equals(from))
            .forEach(to -> flows.add(new Flow(walk, from, to)));
      }
      active.addAll(flows);
    }

    void slot() {
      long now = fleet.world().nowNanos();
      if (steadyNanos != null && struck != nemesis.struck()) {
        endRound();
        beganNanos = now;
        readyNanos = now - FlowResult.SLOT_NANOS;
        steadyNanos = null;
      }
      struck = nemesis.struck();
      watches.values().removeIf(watch -> monitor.ways().hasEnded(watch.way(), "INV-NET-1"));
      active.removeIf(flow -> !flow.ends().stream().allMatch(Traffic.this::isThere));
      boolean all = true;
      for (Flow flow : active) {
        all &= flow.send();
        watch(flow);
      }
      if (!all && fleet.disruptions().since(now - LEAVING_NANOS, f -> f.is(FaultKind.LEAVE))) {
        steadyNanos = null;
      }
      if (all && readyNanos == null) {
        readyNanos = now;
      }
      if (all && steadyNanos == null && nemesis.rests()) {
        steadyNanos = now;
        if (struck > 0 && !active.isEmpty()) {
          fleet.findings().mark("traffic-healed");
        }
      }
      fleet.world().after(FlowResult.SLOT_NANOS, this::slot);
    }

    private void watch(Flow flow) {
      FrameWatch watch =
          watches.computeIfAbsent(
              flow, _ -> FrameWatch.open(fleet, monitor.ways(), flow.way(), true).orElse(null));
      if (watch != null) {
        watch.check("INV-NET-1", "with no fault to explain it");
      }
    }

    /**
     * Records the round's results. The model's capture drops nothing, so it needs no plaintext
     * control packets.
     */
    void endRound() {
      List<Flow.Told> results = flows.stream().map(flow -> flow.drain(beganNanos)).toList();
      TrafficResult.Capture capture =
          new TrafficResult.Capture(
              results.stream().mapToLong(Flow.Told::tunnelPackets).sum(),
              0,
              0,
              results.stream().mapToLong(Flow.Told::clearPackets).sum(),
              0L,
              null);
      List<FlowResult> talks = results.stream().map(Flow.Told::talk).toList();
      fleet.history().invoke(USER, TrafficResult.F, null);
      fleet
          .history()
          .ok(
              USER,
              TrafficResult.F,
              new TrafficResult(readyNanos, steadyNanos, talks, capture).toJson());
    }
  }
}
