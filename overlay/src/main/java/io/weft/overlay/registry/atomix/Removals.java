package io.weft.overlay.registry.atomix;

import io.weft.overlay.consensus.NoQuorumException;
import io.weft.raft.store.Forgotten;
import io.weft.security.identity.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Has members taken out, this voter or another: asks again until that is committed. */
final class Removals {
  private final EngineConfig config;
  private final GuardedRuntime runtime;
  private final Departures departures;
  private final Peers peers;
  private final Supplier<List<NodeId>> unreachable;
  private boolean stopped;

  /**
   * None yet.
   *
   * @param departures passes a wish to the leader that this voter knows
   * @param peers asks another voter
   * @param unreachable the voters to name when there is no majority
   */
  Removals(
      EngineConfig config,
      GuardedRuntime runtime,
      Departures departures,
      Peers peers,
      Supplier<List<NodeId>> unreachable) {
    this.config = config;
    this.runtime = runtime;
    this.departures = departures;
    this.peers = peers;
    this.unreachable = unreachable;
  }

  /**
   * Takes a member out; fails when the time is over. By turns with the leader that is known here,
   * if any, it asks these others.
   *
   * @return the entry by which it is out
   */
  CompletableFuture<Forgotten> remove(NodeId member, long timeoutMillis, List<NodeId> others) {
    CompletableFuture<Forgotten> removed = new CompletableFuture<>();
    WishToLeave wish =
        new WishToLeave(member, runtime.wallMillis(), departures.committedIndex(), removed);
    remove(member, wish, removed, runtime.monotonicNanos() + timeoutMillis * 1_000_000, others, 0);
    return removed;
  }

  private void remove(
      NodeId member,
      WishToLeave wish,
      CompletableFuture<Forgotten> removed,
      long deadlineNanos,
      List<NodeId> others,
      int attempt) {
    if (removed.isDone()) {
      return; // by the late answer to an earlier try; who is out may be joining again by now
    }
    if (stopped || runtime.monotonicNanos() > deadlineNanos) {
      removed.completeExceptionally(
          new NoQuorumException(
              "no quorum confirmed the removal of " + member.shortForm(), unreachable.get()));
      return;
    }
    // An answer that never comes must not hold up the next try.
    boolean[] ended = {false};
    Runnable again =
        () -> {
          if (!ended[0]) {
            ended[0] = true;
            remove(member, wish, removed, deadlineNanos, others, attempt + 1);
          }
        };
    var _ = runtime.schedule(Duration.ofMillis(config.electionTimeoutMillis() * 2), again);
    wish.ask(
        others.isEmpty() || attempt % 2 == 0
            ? departures::leave
            : call -> peers.leave(Members.id(others.get(attempt / 2 % others.size())), call),
        () -> {
          var _ = runtime.schedule(Duration.ofMillis(config.heartbeatMillis()), again);
        });
  }

  /** The next try of each fails. */
  void stop() {
    stopped = true;
  }
}
