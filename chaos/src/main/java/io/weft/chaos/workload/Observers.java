package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.view.MemberView;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Reads each host's members once a second. Workload clients cannot, because their writes block on a
 * partitioned host.
 */
public final class Observers implements AutoCloseable {
  private static final String PREFIX = "observer-";

  private final CountDownLatch over = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();

  private Observers() {}

  /** Starts the observers for a round. */
  public static Observers begin(LiveCluster cluster, HistoryRecorder recorder, int round) {
    Observers all = new Observers();
    for (String host : cluster.hosts()) {
      Client client = new Client(recorder, new Acknowledged(), PREFIX + round + "-" + host);
      all.threads.add(
          Thread.ofPlatform()
              .name(PREFIX + host)
              .daemon()
              .start(() -> all.observe(cluster, client, host)));
    }
    return all;
  }

  /** Whether a history entry comes from the workload, not from an observer or the nemesis. */
  public static boolean isOfClient(Operation line) {
    return !line.process().startsWith(PREFIX) && !line.process().equals(Operation.NEMESIS);
  }

  private void observe(LiveCluster cluster, Client client, String host) {
    try {
      do {
        client.ask(
            MembersRead.F,
            JsonNodeFactory.instance.objectNode(),
            () -> read(cluster, host).toJson());
      } while (!over.await(1, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static MembersRead read(LiveCluster cluster, String host) {
    SortedMap<String, String> states = new TreeMap<>();
    for (MemberView member : cluster.client(host).members().members()) {
      // A departed host may share its name with its replacement.
      states.merge(member.name(), member.state(), (a, b) -> a.equals("left") ? b : a);
    }
    return new MembersRead(host, states);
  }

  /** Waits for the observers' outstanding requests. */
  @Override
  public void close() {
    over.countDown();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
