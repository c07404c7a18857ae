package io.weft.simulator.fleet;

import io.weft.simulator.checker.traffic.CaptureChecker;
import io.weft.simulator.checker.traffic.Talk;
import io.weft.simulator.checker.traffic.Talked;
import io.weft.simulator.checker.traffic.TrafficChecker;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The chaos suite's workload {@code traffic} through the model kernels, judged by its checkers: no
 * loss that no fault explains, all reached after the heal, nothing in clear, nothing twice.
 */
final class Traffic {
  /** So many hosts talk, each to each: the first that have an endpoint in the network. */
  private static final int MOST_HOSTS = 5;

  private static final String USER = "talker";

  private final Fleet fleet;
  private final Nemesis nemesis;
  private final List<Conversation> conversations = new ArrayList<>();

  Traffic(Fleet fleet, Nemesis nemesis) {
    this.fleet = fleet;
    this.nemesis = nemesis;
  }

  void begin(Work.Traffic work) {
    List<Flow.End> ends =
        fleet.judge().truth().view().network(work.network()).stream()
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
        .flatMap(
            host ->
                host.kernel().ports().values().stream()
                    .filter(port -> port.order().vni() == vni)
                    .map(port -> new Flow.End(host, port))
                    .filter(this::isThere)
                    .limit(1))
        .limit(MOST_HOSTS)
        .toList();
  }

  private boolean isThere(Flow.End end) {
    return !nemesis.gone().contains(end.host().number)
        && fleet.judge().ways().isThere(end.host(), end.port());
  }

  /** At the run's end. */
  void judge() {
    for (Conversation conversation : conversations) {
      fleet.history().invoke(USER, Talked.F, null);
      fleet.history().ok(USER, Talked.F, conversation.talked().toJson());
    }
    if (!conversations.isEmpty()) {
      fleet.judge().judgeHistory(new CaptureChecker(), new TrafficChecker());
    }
  }

  private final class Conversation {
    private final List<Flow> flows = new ArrayList<>();

    /** A flow ends with either of its endpoints. */
    private final List<Flow> going = new ArrayList<>();

    private @Nullable Long readyNanos;
    private @Nullable Long steadyNanos;

    Conversation(List<Flow.End> ends) {
      PacketWalk walk = new PacketWalk(fleet);
      for (Flow.End from : ends) {
        ends.stream()
            .filter(to -> !to.equals(from))
            .forEach(to -> flows.add(new Flow(walk, from, to, fleet.world().nowNanos())));
      }
      going.addAll(flows);
    }

    void slot() {
      going.removeIf(flow -> !flow.ends().stream().allMatch(Traffic.this::isThere));
      boolean all = true;
      for (Flow flow : going) {
        all &= flow.send();
      }
      if (all && readyNanos == null) {
        readyNanos = fleet.world().nowNanos();
      }
      if (all && steadyNanos == null && nemesis.isOver()) {
        steadyNanos = fleet.world().nowNanos();
      }
      fleet.world().after(Talk.SLOT_NANOS, this::slot);
    }

    /** A model's wire misses nothing, and is not tried with packets in clear. */
    Talked talked() {
      return new Talked(
          readyNanos,
          steadyNanos,
          flows.stream().map(Flow::talk).toList(),
          new Talked.Capture(
              flows.stream().mapToLong(Flow::tunnelPackets).sum(),
              0,
              0,
              flows.stream().mapToLong(Flow::clearPackets).sum()));
    }
  }
}
