package com.example.raft;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.report.RaftTerm;
import io.weft.simulator.junit.History;
import io.weft.simulator.junit.MemberCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;

/** One run of the store under swarm faults. Every test uses the same faults, clients and checks. */
final class RaftScript {
  private static final Duration FAULTS = ofSeconds(60);
  private static final String KEY = "k";

  private final MemberCluster cluster;
  private final History<String> history;

  /** The newest replica of each host, even if it has crashed. */
  private final Map<Integer, RaftKv> latest = new HashMap<>();

  private final Map<Integer, RaftEndpoint> leaders = new HashMap<>();
  private final Set<RaftKv> writing = new HashSet<>();
  private int written;

  RaftScript(MemberCluster cluster, Bug bug) {
    this.cluster = cluster;
    this.history = cluster.history("");
    cluster.decodePayloads((_, _, payload) -> payload.length == 0 ? null : Codec.decode(payload));
    List<String> voters = cluster.hosts().stream().map(host -> "h" + host).toList();
    RaftConfig config =
        RaftConfig.newBuilder()
            .setLeaderHeartbeatPeriodSecs(cluster.random().nextInt(1, 3))
            .setLeaderHeartbeatTimeoutSecs(3)
            .build();
    MemberCluster.Application<RaftKv> replica =
        host ->
            new RaftKv(
                host.membership().start(),
                voters,
                config,
                new WriteAheadLog(host.disk(), bug),
                host.scheduler(),
                host.clock(),
                Random.from(host.random()));
    // Hosts that start at the same instant run their timers in step, which hides some races and
    // causes others.
    boolean together = cluster.random().nextInt(4) == 0;
    for (int host : cluster.hosts()) {
      cluster.deploy(process -> remember(host, replica.start(process)), host);
      cluster.advance(ofMillis(together ? 0 : cluster.random().nextInt(2_000)));
    }
  }

  /** Checks that no term has two leaders. The simulator checks the clients' history at the end. */
  RaftScript checkSafety() {
    cluster.always("one leader per term", this::leadersAgree);
    cluster.swarmFaults(FAULTS);
    Duration end = cluster.elapsed().plus(FAULTS).plusSeconds(5);
    while (cluster.elapsed().compareTo(end) < 0) {
      callLeaders();
    }
    return this;
  }

  void checkRecovery() {
    Duration deadline = cluster.elapsed().plusMinutes(2);
    for (int before = written; written == before; callLeaders()) {
      if (cluster.elapsed().compareTo(deadline) > 0) {
        throw new AssertionError("the store did not recover after the last fault");
      }
    }
  }

  private RaftKv remember(int host, RaftKv store) {
    latest.put(host, store);
    return store;
  }

  private boolean leadersAgree() {
    for (RaftKv store : latest.values()) {
      RaftTerm term = store.term();
      RaftEndpoint leader = term.getLeaderEndpoint();
      if (leader != null && !leaders.computeIfAbsent(term.getTerm(), _ -> leader).equals(leader)) {
        return false;
      }
    }
    return true;
  }

  /** Reads, writes and reads back, on every replica that takes itself for the leader. */
  private void callLeaders() {
    onLeaders(this::read);
    onLeaders(this::write);
    onLeaders(this::read);
    cluster.advance(ofMillis(cluster.random().nextInt(50, 400)));
  }

  private void onLeaders(IntConsumer operation) {
    cluster.running().stream().filter(host -> latest.get(host).leads()).forEach(operation::accept);
    cluster.advance(ofMillis(5));
  }

  /** A read that times out stays open. */
  private void read(int host) {
    History.Call call = history.read(KEY).on(host);
    var _ = latest.get(host).get(KEY).orTimeout(1, SECONDS).thenAccept(call::ok);
  }

  /** Each replica has one writer. A failed write stays open, because it may still take effect. */
  private void write(int host) {
    RaftKv store = latest.get(host);
    if (!writing.add(store)) {
      return;
    }
    String value = "h" + host + "-" + cluster.elapsed().toMillis();
    History.Call call = history.write(KEY, value).on(host);
    var _ =
        store
            .put(KEY, value)
            .whenComplete((result, error) -> {
              writing.remove(store);
              if (error == null) {
                call.ok(result);
                written++;
              }
            });
  }
}
