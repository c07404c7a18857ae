package com.example.store;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.simulator.junit.Deployment;
import io.weft.simulator.junit.History;
import io.weft.simulator.junit.MemberCluster;
import io.weft.simulator.junit.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StoreTest {
  private static final int HOSTS = 3;
  private static final int KEYS = 10;
  private static final Simulation<MemberCluster> SIMULATION = Simulation.members(HOSTS).seeds(10);

  @Test
  void aCrashLosesWritesThatWereAcknowledgedBeforeTheSync() {
    MemberCluster.Application<Replica> replica =
        host -> Replica.syncingPeriodically(host.disk(), host.scheduler());
    Throwable failure =
        catchThrowable(
            () -> SIMULATION.seeds(100).run(cluster -> staysLinearizable(cluster, replica)));
    assertThat(failure).hasMessageContainingAll("not linearizable", "Shrunk", "unsynced write");
    System.out.println(failure.getMessage());
  }

  @Test
  void syncingFirstFixesIt() {
    MemberCluster.Application<Replica> replica = host -> Replica.syncingEachWrite(host.disk());
    SIMULATION.run(cluster -> staysLinearizable(cluster, replica));
  }

  private static void staysLinearizable(
      MemberCluster cluster, MemberCluster.Application<Replica> replica) {
    Deployment<Store> stores =
        cluster.deploy(host -> new Store(host.membership().start(), replica.start(host), HOSTS));
    // In the report, only a read request is not an Entry.
    cluster.decodePayloads((kind, name, payload) ->
        kind.equals("request") && name.equals("read") ? null : Entry.decode(payload));
    History<String> history = cluster.history("");
    runClients(cluster, stores, history, ofSeconds(8));
    cluster.randomFaults(ofMinutes(1));
    runClients(cluster, stores, history, ofSeconds(90));
    for (Store store : stores.running()) {
      history.read("k0").ok(store.get("k0").join()); // throws unless the store has recovered
    }
  }

  /** Starts an operation on every running host, twice a second. */
  private static void runClients(
      MemberCluster cluster, Deployment<Store> stores, History<String> history, Duration duration) {
    Duration end = cluster.elapsed().plus(duration);
    while (cluster.elapsed().compareTo(end) < 0) {
      for (int host : cluster.running()) {
        String key = "k" + cluster.random().nextInt(KEYS);
        if (cluster.random().nextBoolean()) {
          String value = "h" + host + "-" + cluster.elapsed().toMillis();
          History.Call call = history.write(key, value).on(host);
          var _ = stores.on(host).put(key, value).thenAccept(call::ok);
        } else {
          History.Call call = history.read(key).on(host);
          var _ = stores.on(host).get(key).thenAccept(call::ok);
        }
      }
      cluster.advance(ofMillis(500));
    }
  }
}
