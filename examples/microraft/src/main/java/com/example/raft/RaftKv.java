package com.example.raft;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.report.RaftTerm;
import io.weft.gossip.embed.Membership;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One replica of a key-value store on MicroRaft. It does not depend on the simulator. */
public final class RaftKv {
  private final RaftNode node;

  /**
   * Starts the replica, with the state that the log has recovered.
   *
   * @param voters the member names of all replicas
   * @param scheduler must have one thread
   */
  @SuppressWarnings("FutureReturnValueIgnored") // operations fail until the node has started
  public RaftKv(
      Membership members,
      List<String> voters,
      RaftConfig config,
      WriteAheadLog log,
      ScheduledExecutorService scheduler,
      Clock clock,
      Random random) {
    var transport = new MembershipTransport(members);
    var builder =
        RaftNode.newBuilder()
            .setGroupId("kv")
            .setConfig(config)
            .setClock(clock)
            .setRandom(random)
            .setExecutor(new Tasks(scheduler))
            .setTransport(transport)
            .setStateMachine(new KeyValueMachine())
            .setStore(log);
    log.recovered()
        .ifPresentOrElse(
            builder::setRestoredState,
            () ->
                builder
                    .setLocalEndpoint(new Peer(members.self().name()))
                    .setInitialGroupMembers(voters.stream().<RaftEndpoint>map(Peer::new).toList()));
    node = builder.build();
    node.start();
    transport.listen(node::handle);
  }

  public CompletableFuture<String> put(String key, String value) {
    return node.<String>replicate(new KeyValueMachine.Put(key, value))
        .thenApply(Ordered::getResult);
  }

  public CompletableFuture<String> get(String key) {
    return node.<String>query(
            new KeyValueMachine.Get(key),
            QueryPolicy.LINEARIZABLE,
            Optional.empty(),
            Optional.empty())
        .thenApply(Ordered::getResult);
  }

  public RaftTerm term() {
    return node.getTerm();
  }

  /** Whether this replica takes itself for the leader. It may have been deposed. */
  public boolean leads() {
    return node.getLocalEndpoint().equals(term().getLeaderEndpoint());
  }

  private record Tasks(ScheduledExecutorService scheduler) implements RaftNodeExecutor {
    @Override
    public void execute(Runnable task) {
      scheduler.execute(task);
    }

    @Override
    public void submit(Runnable task) {
      scheduler.execute(task);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // MicroRaft's tasks log their own failures
    public void schedule(Runnable task, long delay, TimeUnit unit) {
      scheduler.schedule(task, delay, unit);
    }
  }
}
