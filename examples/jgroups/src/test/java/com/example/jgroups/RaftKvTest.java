package com.example.jgroups;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.simulator.junit.Deployment;
import io.weft.simulator.junit.History;
import io.weft.simulator.junit.Host;
import io.weft.simulator.junit.MemberCluster;
import io.weft.simulator.junit.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jgroups.protocols.raft.InMemoryLog;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored")
class RaftKvTest {
  private interface Read {
    CompletableFuture<String> from(RaftKv store, String key) throws Exception;
  }

  private record Node(Host host, RaftKv store) {
    /** A call that fails or times out stays open, because it may still take effect. */
    void call(History.Call call, Callable<CompletableFuture<String>> operation) {
      call.on(host.number());
      host.scheduler().submit(() -> operation.call().thenAccept(call::ok));
    }
  }

  private static Deployment<Node> start(MemberCluster cluster) {
    InMemoryLog.logs.clear(); // it keeps the logs of earlier runs
    List<String> names = cluster.hosts().stream().map(host -> "h" + host).toList();
    var nodes =
        cluster.deploy(host -> {
          RaftKv store = new RaftKv(host.membership().start(), names);
          Callable<?> connect =
              () -> {
                store.connect();
                return store;
              };
          // Members that start together would each found a cluster.
          host.scheduler().schedule(connect, 3L * host.number(), TimeUnit.SECONDS);
          return new Node(host, store);
        });
    cluster.await(
        "all know a leader",
        ofSeconds(60),
        () -> nodes.running().stream().allMatch(node -> node.store().hasLeader()));
    return nodes;
  }

  /** Cuts two of five hosts off, while every host reads and one of the others writes. */
  private static void readDuringAPartition(MemberCluster cluster, Read read) {
    var nodes = start(cluster);
    History<String> history = cluster.history("none");
    List<String> answers = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      if (step == 10) {
        cluster.partition(1, 2);
      }
      String key = "k" + step / 10;
      String value = "v" + step;
      Node writer = nodes.on(3);
      if (writer.store().hasLeader()) {
        writer.call(history.write(key, value), () -> writer.store().put(key, value));
      }
      cluster.advance(ofMillis(50));
      for (Node reader : List.of(nodes.on(1), nodes.on(4))) {
        reader.call(
            history.read(key),
            () ->
                read.from(reader.store(), key)
                    .thenApply(answer -> {
                      answers.add(answer);
                      return answer;
                    }));
      }
      cluster.advance(ofMillis(50));
    }
    history.assertLinearizable();
    assertThat(answers).as("the majority's reads").contains("v0", "v99");
  }

  @Test
  void readsThroughTheLogAreLinearizable() {
    Simulation.members(5)
        .seeds(Integer.getInteger("seeds", 20))
        .run(cluster -> readDuringAPartition(cluster, RaftKv::getThroughLog));
  }

  /**
   * The leader counts a read's acknowledgements without noting their senders. One follower's
   * repeated answers therefore pass for a quorum, and a deposed leader serves its old state.
   */
  @Test
  void theStaleReadOfGetAsyncIsFound() {
    assertThatThrownBy(() ->
            Simulation.members(5)
                .seeds(200)
                .run(cluster -> readDuringAPartition(cluster, RaftKv::get)))
        .hasMessageFindingMatch("^Seed \\d+ failed at .*not linearizable")
        .satisfies(failure -> System.out.println(failure.getMessage()));
  }
}
