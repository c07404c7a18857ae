package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.traffic.Pace;
import io.weft.node.api.view.TunnelKeyView;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** INV-SEC-3: dense traffic while the hosts rotate their tunnel keys in turn. */
final class RotationWorkload implements Workload {
  private static final String ROTATE = "rotate-keys";

  /** The minimum interval between two rotations anywhere in the cluster. */
  private static final long APART_NANOS = 500_000_000;

  @Override
  public String name() {
    return "rotation";
  }

  @Override
  public String description() {
    return "like 'traffic', with continuous tunnel key rotation; checks that nothing is lost";
  }

  @Override
  public boolean hasEndpoints() {
    return true;
  }

  @Override
  public List<Checker> checkers() {
    return TrafficWorkload.LIGHT.checkers();
  }

  @Override
  public SortedMap<String, Long> figures(List<Operation> history) {
    SortedMap<String, Long> all = TrafficWorkload.LIGHT.figures(history);
    all.put(
        "rotations",
        history.stream()
            .filter(line -> line.f().equals(ROTATE) && line.type() == OperationType.OK)
            .count());
    return all;
  }

  @Override
  public Workload.Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    return new Rotating(
        cluster,
        TrafficRound.begin(cluster, recorder, number, Pace.DENSE),
        new Client(recorder, new Acknowledged(), "rotator-" + number),
        new AtomicLong(System.nanoTime()));
  }

  private record Rotating(
      LiveCluster cluster, TrafficRound traffic, Client last, AtomicLong dueNanos)
      implements Workload.Round {
    @Override
    public OperationType ask(Client client, String host, RandomGenerator random) {
      long due = dueNanos.get();
      long now = System.nanoTime();
      return now - due >= 0 && dueNanos.compareAndSet(due, now + APART_NANOS)
          ? rotate(client, host)
          : traffic.ask(client, host, random);
    }

    private OperationType rotate(Client client, String host) {
      JsonNode value = JsonNodeFactory.instance.objectNode().put("host", host);
      return client.ask(
          ROTATE,
          value,
          () -> {
            cluster.client(host).rotateTunnelKeys();
            return value;
          });
    }

    @Override
    public void cameBack(String host) {
      traffic.cameBack(host);
    }

    @Override
    public void calm(long millis) {
      traffic.calm(millis);
    }

    /**
     * Rotates each host's keys once more and verifies the change, since a no-op would also lose no
     * packets.
     */
    @Override
    public void settle() {
      traffic.calm(0); // else the fault would explain what these rotations lose
      for (String host : cluster.hosts()) {
        Retry.until(
            host + " has keys for all its tunnels",
            () -> spis(host).size() >= cluster.hosts().size() - 1);
        List<Long> former = spis(host);
        Retry.until(host + " rotates its keys", () -> rotate(last, host) == OperationType.OK);
        Retry.until(
            host + " uses only new keys",
            () -> {
              List<Long> now = spis(host);
              return now.size() >= former.size() && Collections.disjoint(former, now);
            });
      }
      traffic.settle();
    }

    private List<Long> spis(String host) {
      return cluster.client(host).keys().tunnels().stream().map(TunnelKeyView::spi).toList();
    }

    @Override
    public void close() {
      traffic.close();
    }
  }
}
