package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkList;
import io.weft.node.api.view.NetworkView;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.linear.LinearizabilityChecker;
import io.weft.simulator.checker.linear.NetworkNames;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.OperationType;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Clients create, read and remove a few networks, and the history must be linearizable. Stale
 * responses are ignored.
 */
final class NamesWorkload implements Workload {
  private static final int NAMES = 4;

  /** How many rounds this process has begun, on whichever cluster. */
  private static final AtomicInteger BEGUN = new AtomicInteger();

  @Override
  public String name() {
    return "names";
  }

  @Override
  public boolean hasEndpoints() {
    return false;
  }

  @Override
  public String description() {
    return "create, read and remove the same few networks on all hosts; checks linearizability";
  }

  @Override
  public List<Checker> checkers() {
    return List.of(
        new LinearizabilityChecker(
            new NetworkNames(), "INV-RAFT-1", LinearizabilityChecker.MOST_POSITIONS));
  }

  @Override
  public Workload.Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    Round round = new Round(cluster, recorder, number);
    round.clear();
    return round;
  }

  private static final class Round implements Workload.Round {
    private final LiveCluster cluster;
    private final NetworkCalls calls;
    private final Client reader;
    private final int number;
    private final List<String> names;

    Round(LiveCluster cluster, HistoryRecorder recorder, int number) {
      this.cluster = cluster;
      this.calls = new NetworkCalls(cluster);
      this.reader = new Client(recorder, new Acknowledged(), "reader-" + number);
      this.number = number;
      // Unique names, since an earlier round's request may still take effect.
      int round = BEGUN.incrementAndGet();
      this.names =
          IntStream.range(0, NAMES)
              .mapToObj(i -> cluster.sandbox().name("r" + round + "-" + i))
              .toList();
    }

    /**
     * Removes networks that unanswered requests created after their round had ended, since this
     * round's history does not include them.
     */
    void clear() {
      ApiClient agent = cluster.client(cluster.hosts().getFirst());
      agent.networks().networks().stream()
          .map(NetworkView::name)
          .filter(cluster.sandbox()::owns)
          .forEach(agent::removeNetwork);
    }

    @Override
    public OperationType ask(Client client, String host, RandomGenerator random) {
      int name = random.nextInt(NAMES);
      if (random.nextInt(3) == 0) {
        return read(client, host, names.get(name));
      }
      return random.nextBoolean()
          ? calls.create(client, host, names.get(name), subnet(name), null)
          : calls.remove(client, host, names.get(name));
    }

    @Override
    public void observe(Client client, String host, RandomGenerator random) {
      read(client, host, names.get(random.nextInt(NAMES)));
    }

    /** Chooses a subnet that differs from the previous round's, so leftovers cannot conflict. */
    private String subnet(int name) {
      return cluster.sandbox().subnet(number * NAMES + name);
    }

    @Override
    public void settle() {
      for (String host : cluster.hosts()) {
        for (String name : names) {
          Retry.until(
              host + " reads the registry", () -> read(reader, host, name) == OperationType.OK);
        }
      }
      String host = cluster.hosts().get(number % cluster.hosts().size());
      names.forEach(name -> calls.insistOnRemoving(reader, host, name));
    }

    private OperationType read(Client client, String host, String name) {
      return client.ask(
          NetworkNames.READ,
          NetworkCalls.keyed(name, null),
          () -> NetworkCalls.keyed(name, idOf(cluster.client(host).networks(), name)));
    }

    private static @Nullable String idOf(NetworkList read, String name) {
      if (read.stale()) {
        throw new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, "the response is marked stale");
      }
      return read.networks().stream()
          .filter(network -> network.name().equals(name))
          .map(NetworkView::id)
          .findFirst()
          .orElse(null);
    }
  }
}
