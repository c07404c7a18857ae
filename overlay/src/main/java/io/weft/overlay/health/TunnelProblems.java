package io.weft.overlay.health;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Problems of tunnels to live peers, one for each kind. Not thread-safe. */
public final class TunnelProblems {
  static final long CONNECT_NANOS = 15_000_000_000L;
  private static final int LOSSY_PERCENT = 10;

  private final Function<PathStatus, String> diagnosis;
  private Map<NodeId, Long> connectingSince = Map.of();

  /** {@code diagnosis} gives the cause and remedy for a tunnel that is down or degraded. */
  public TunnelProblems(Function<PathStatus, String> diagnosis) {
    this.diagnosis = diagnosis;
  }

  /**
   * Reports the current problems. Call it regularly, since it times how long each tunnel has been
   * connecting.
   */
  public void find(long nowNanos, List<PathStatus> paths, Consumer<Problem> report) {
    List<PathStatus> down = in(PathState.DOWN, paths);
    if (!down.isEmpty()) {
      report.accept(
          Problem.fail(
              "tunnels-down",
              "no traffic passes to " + peers(down),
              diagnosis.apply(down.getFirst())));
    }
    List<PathStatus> degraded = in(PathState.DEGRADED, paths);
    if (!degraded.isEmpty()) {
      report.accept(
          Problem.warn(
              "tunnels-degraded",
              "full-size packets do not reach " + peers(degraded),
              diagnosis.apply(degraded.getFirst())));
    }
    List<PathStatus> lossy =
        in(PathState.UP, paths).stream()
            .filter(path -> path.lossPercent() >= LOSSY_PERCENT)
            .toList();
    if (!lossy.isEmpty()) {
      report.accept(
          Problem.warn(
              "tunnels-lossy",
              "at least " + LOSSY_PERCENT + "% of recent probes to " + peers(lossy) + " were lost",
              "check the underlay for packet loss, unless an agent there has just restarted"));
    }
    List<PathStatus> stuck = stuck(nowNanos, in(PathState.CONNECTING, paths));
    if (!stuck.isEmpty()) {
      report.accept(
          Problem.fail(
              "tunnels-connecting",
              "cannot establish a tunnel to " + peers(stuck),
              "key exchange needs TCP on the gossip port; see 'weft peers' and 'weft tunnels'"));
    }
  }

  private List<PathStatus> stuck(long nowNanos, List<PathStatus> connecting) {
    Map<NodeId, Long> before = connectingSince;
    connectingSince = new TreeMap<>();
    List<PathStatus> stuck = new ArrayList<>();
    for (PathStatus path : connecting) {
      long since = before.getOrDefault(path.peer().id(), nowNanos);
      connectingSince.put(path.peer().id(), since);
      if (nowNanos - since >= CONNECT_NANOS) {
        stuck.add(path);
      }
    }
    return stuck;
  }

  private static List<PathStatus> in(PathState state, List<PathStatus> paths) {
    return paths.stream().filter(path -> path.state() == state && path.peer().present()).toList();
  }

  private static String peers(List<PathStatus> paths) {
    return ClusterProblems.names(paths.stream().map(path -> path.peer().name()).toList());
  }
}
