package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.ApiException;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Reads membership on all hosts, which must see reachable peers alive, and eventually all. */
final class MembersWorkload implements Workload {
  private static final JsonNode NOTHING = JsonNodeFactory.instance.objectNode();

  /** One in this many requests is a write, to show the registry's availability. */
  private static final int WRITES = 4;

  @Override
  public String name() {
    return "members";
  }

  @Override
  public boolean hasEndpoints() {
    return false;
  }

  @Override
  public String description() {
    return "poll membership on all hosts; checks that exactly the failed hosts are detected";
  }

  /** Holds a fault for a few reads longer than the detection bound. */
  @Override
  public long holdMillis(int hosts) {
    return MembersChecker.completeNanos(hosts) / 1_000_000 + 5_000;
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new MembersChecker());
  }

  @Override
  public SortedMap<String, Long> figures(List<Operation> history) {
    return new TreeMap<>(
        Map.of("beliefsJudgedAfterTheBound", MembersChecker.during(history).judged()));
  }

  @Override
  public Workload.Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    return new Round(cluster, recorder, number);
  }

  private static final class Round implements Workload.Round {
    private final LiveCluster cluster;
    private final NetworkCalls calls;
    private final Client reader;

    Round(LiveCluster cluster, HistoryRecorder recorder, int number) {
      this.cluster = cluster;
      this.calls = new NetworkCalls(cluster);
      this.reader = new Client(recorder, new Acknowledged(), "reader-" + number);
    }

    @Override
    public OperationType ask(Client client, String host, RandomGenerator random) {
      return random.nextInt(WRITES) == 0
          ? calls.writeNothing(client, host)
          : client.ask(MembersRead.F, NOTHING, () -> read(host).toJson());
    }

    private MembersRead read(String host) {
      return Observers.read(cluster, host);
    }

    /**
     * Waits until all hosts see each other alive, and records those reads, since a host may be
     * suspected again a moment later.
     */
    @Override
    public void settle() {
      SortedMap<String, MembersRead> last = new TreeMap<>();
      try {
        Retry.until("all hosts see all others alive after the heal", () -> allAlive(last));
      } finally {
        for (String host : cluster.hosts()) {
          MembersRead read = last.get(host);
          reader.ask(
              HealedChecker.HEALED,
              NOTHING,
              () -> HealedChecker.withHosts(read != null ? read : read(host), cluster.hosts()));
        }
      }
    }

    /** Queries every host, even after one fails to respond or reports a member as not alive. */
    private boolean allAlive(SortedMap<String, MembersRead> last) {
      last.clear();
      boolean alive = true;
      for (String host : cluster.hosts()) {
        try {
          MembersRead read = read(host);
          last.put(host, read);
          alive &= HealedChecker.notAlive(read, cluster.hosts()).isEmpty();
        } catch (ApiException e) {
          alive = false; // not now
        }
      }
      return alive;
    }
  }
}
