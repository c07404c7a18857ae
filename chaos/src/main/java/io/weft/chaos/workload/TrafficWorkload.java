package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.traffic.Pace;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.traffic.CaptureChecker;
import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.checker.traffic.TrafficChecker;
import io.weft.simulator.checker.traffic.TrafficResult;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Continuous UDP and TCP traffic between endpoints on all hosts. */
record TrafficWorkload(String name, String description, Pace pace) implements Workload {
  static final TrafficWorkload LIGHT =
      new TrafficWorkload(
          "traffic",
          "send traffic between endpoints on all hosts; checks for loss, duplicates and plaintext",
          Pace.LIGHT);
  static final TrafficWorkload FULL =
      new TrafficWorkload(
          "flood", "like 'traffic', at maximum throughput, for soak tests", Pace.FULL);

  @Override
  public boolean hasEndpoints() {
    return true;
  }

  @Override
  public boolean takesTheMachine() {
    return pace.equals(Pace.FULL);
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new TrafficChecker(), new CaptureChecker());
  }

  @Override
  public SortedMap<String, Long> figures(List<Operation> history) {
    SortedMap<String, Long> all = new TreeMap<>();
    List<FaultSpan> faults = FaultSpan.of(history);
    for (TrafficResult talked :
        history.stream().flatMap(line -> TrafficResult.of(line).stream()).toList()) {
      all.put("datagramsSent", talked.sum(FlowResult::sent));
      all.put("datagramsLost", talked.sum(FlowResult::sent) - talked.sum(FlowResult::arrived));
      all.put("streamBytes", talked.sum(FlowResult::streamed));
      for (FlowResult talk : talked.flows()) {
        all.merge("datagramsDoubled", talk.duplicates(), Long::sum);
        all.merge("streamsBroken", (long) talk.breaks().size(), Long::sum);
        all.merge(
            "healToReachedMillis",
            TrafficChecker.unreachedNanos(talk, faults) / 1_000_000,
            Math::max);
      }
      TrafficResult.Capture capture = talked.capture();
      if (capture != null) {
        all.put("captureTunnelPackets", capture.tunnelPackets());
        if (capture.missed() != null) {
          all.put("captureFramesMissed", capture.missed());
        }
        all.put("captureInClear", capture.inClear());
        all.put("captureControlsSent", capture.controls());
        all.put("captureControlsFound", Math.min(capture.marked(), capture.controls()));
      }
    }
    return all;
  }

  @Override
  public Workload.Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    return TrafficRound.begin(cluster, recorder, number, pace);
  }
}
