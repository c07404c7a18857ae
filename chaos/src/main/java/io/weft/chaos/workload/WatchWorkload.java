package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.FenceChecker;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.OperationType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Clients watch the registry through changing hosts, during the writes of {@link NamesWorkload}.
 * All must see every change, in the same order.
 */
final class WatchWorkload implements Workload {
  /** One in this many watcher requests reads the leases, since a fault may revoke a block. */
  private static final int LEASE_READS = 5;

  private final NamesWorkload names = new NamesWorkload();

  @Override
  public String name() {
    return "watch";
  }

  @Override
  public boolean hasEndpoints() {
    return false;
  }

  @Override
  public String description() {
    return "watch the registry from changing hosts during writes; checks that no change is missed";
  }

  @Override
  public List<Checker> checkers() {
    return Stream.concat(
            names.checkers().stream(), Stream.of(new WatchChecker(), new FenceChecker()))
        .toList();
  }

  @Override
  public Workload.Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    Client last = new Client(recorder, new Acknowledged(), "follower-" + number);
    Round round = new Round(cluster, names.begin(cluster, recorder, number), last);
    round.begin();
    return round;
  }

  private static final class Round implements Workload.Round {
    private final LiveCluster cluster;
    private final Workload.Round writing;
    private final Client last;

    /** The index up to which each watcher has received every change. */
    private final Map<Client, Long> seen = new ConcurrentHashMap<>();

    /** The writing client of each host. Its other clients watch. */
    private final Map<String, Client> writers = new ConcurrentHashMap<>();

    /** The registry's index before the round's first write. */
    private long first;

    Round(LiveCluster cluster, Workload.Round writing, Client last) {
      this.cluster = cluster;
      this.writing = writing;
      this.last = last;
    }

    void begin() {
      insistOnFollowing(cluster.hosts().getFirst(), 0);
      first = seen.getOrDefault(last, 0L);
    }

    @Override
    public OperationType ask(Client client, String host, RandomGenerator random) {
      // A watcher may block on a frozen host, so another client writes.
      Client writer = writers.putIfAbsent(host, client);
      if (writer == null || writer == client) {
        return writing.ask(client, host, random);
      }
      if (random.nextInt(LEASE_READS) == 0) {
        return new NetworkCalls(cluster).readLeases(client, host);
      }
      List<String> hosts = cluster.hosts();
      return follow(
          client,
          WatchChecker.FOLLOW,
          hosts.get(random.nextInt(hosts.size())),
          seen.getOrDefault(client, first));
    }

    private OperationType follow(Client client, String f, String host, long after) {
      JsonNode asked = JsonNodeFactory.instance.objectNode().put("host", host).put("after", after);
      return client.ask(
          f,
          asked,
          () -> {
            RegistryChangesView changes = cluster.client(host).registryChanges(after, 0);
            seen.put(client, changes.index());
            return WatchChecker.value(host, after, changes);
          });
    }

    /** Brings the host up to date with earlier writes, then retries a watch until it succeeds. */
    private void insistOnFollowing(String host, long after) {
      new NetworkCalls(cluster).catchUp(last, host);
      Retry.until(
          host + " streams registry changes",
          () -> follow(last, WatchChecker.CATCH_UP, host, after) == OperationType.OK);
    }

    /** Finishes the writes, then reads the round's changes from each host with a new watcher. */
    @Override
    public void settle() {
      writing.settle();
      cluster.hosts().forEach(host -> insistOnFollowing(host, first));
      new NetworkCalls(cluster).insistOnLeases(last, cluster.hosts().getFirst());
    }
  }
}
