package io.weft.chaos.underlay;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Probes connectivity between all pairs of hosts at once. */
public final class ConnectivityCheck {
  /** A probe that has not arrived within this time counts as lost. */
  private static final long WAVE_NANOS = 500_000_000;

  /** Enough attempts to find a lossy path open. */
  private static final int MOST_WAVES = 100;

  /**
   * A directed path between two hosts.
   *
   * @param tcp true for a TCP connection, which also needs the return path; false for a datagram
   */
  public record Way(String from, String to, boolean tcp) {
    @Override
    public String toString() {
      return from + " to " + to + (tcp ? " by TCP" : " by UDP");
    }
  }

  private final Map<String, ProbeSockets> stations = new TreeMap<>();
  private final List<Way> ways = new ArrayList<>();
  private final Set<Way> open = new HashSet<>();

  private ConnectivityCheck() {}

  /**
   * Verifies that exactly these paths are open.
   *
   * @throws ClusterException naming a path that differs
   */
  public static void expect(LiveCluster cluster, Predicate<Way> wanted) {
    ConnectivityCheck survey = new ConnectivityCheck();
    try {
      try {
        survey.man(cluster);
        survey.check(wanted);
      } finally {
        for (ProbeSockets station : survey.stations.values()) {
          station.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void man(LiveCluster cluster) throws IOException {
    for (String from : cluster.hosts()) {
      stations.put(from, new ProbeSockets(cluster, from));
      for (String to : cluster.hosts()) {
        if (!from.equals(to)) {
          ways.add(new Way(from, to, false));
          ways.add(new Way(from, to, true));
        }
      }
    }
  }

  private void check(Predicate<Way> wanted) throws IOException {
    int waves = 0;
    do {
      wave();
    } while (++waves < MOST_WAVES && !ways.stream().filter(wanted).allMatch(open::contains));
    for (Way way : ways) {
      if (open.contains(way) != wanted.test(way)) {
        String wrong =
            open.contains(way)
                ? " is open but should be blocked"
                : " is blocked but should be open";
        throw new ClusterException("the path from " + way + wrong);
      }
    }
  }

  /** Probes each path that is not yet known to be open. */
  private void wave() throws IOException {
    Map<Way, SocketChannel> calls = new HashMap<>();
    for (Way way : ways.stream().filter(one -> !open.contains(one)).toList()) {
      ProbeSockets from = Objects.requireNonNull(stations.get(way.from()));
      ProbeSockets to = Objects.requireNonNull(stations.get(way.to()));
      if (way.tcp()) {
        calls.put(way, from.call(to));
      } else {
        from.send(to, ways.indexOf(way));
      }
    }
    long beganNanos = System.nanoTime();
    while (open.size() < ways.size() && System.nanoTime() - beganNanos < WAVE_NANOS) {
      ProbeSockets.linger();
      for (ProbeSockets station : stations.values()) {
        station.received().forEach(number -> open.add(ways.get(number)));
      }
      calls.entrySet().stream()
          .filter(call -> isThrough(call.getValue()))
          .forEach(call -> open.add(call.getKey()));
    }
    for (SocketChannel call : calls.values()) {
      call.close();
    }
  }

  private static boolean isThrough(SocketChannel call) {
    try {
      return call.finishConnect();
    } catch (IOException e) {
      return false; // no route
    }
  }
}
