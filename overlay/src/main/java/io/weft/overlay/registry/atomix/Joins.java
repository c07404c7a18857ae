package io.weft.overlay.registry.atomix;

import io.weft.overlay.consensus.ConsensusListener;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins an existing set of voters, from any state on disk.
 */
final class Joins {
  private static final Logger LOG = LoggerFactory.getLogger(Joins.class);

  private final EngineConfig config;
  private final GuardedRuntime runtime;
  private final ConsensusListener listener;
  private final VoterDirectory directory;
  private final Reachability reachability;
  private final Supplier<Voter> open;
  private final Consumer<String> stop;
  private @Nullable Retreat retreat;

  /**
   * The latest attempt.
   */
  private @Nullable Admission admission;

  /**
   * Creates the helper.
   * @param open opens the engine's voter from the directory
   * @param stop stops that voter with a reason
   */
  Joins(
      EngineConfig config,
      GuardedRuntime runtime,
      ConsensusListener listener,
      VoterDirectory directory,
      Reachability reachability,
      Supplier<Voter> open,
      Consumer<String> stop) {
    this.config = config;
    this.runtime = runtime;
    this.listener = listener;
    this.directory = directory;
    this.reachability = reachability;
    this.open = open;
    this.stop = stop;
  }

  /**
   * A voter with a corrupt log has itself removed first.
   */
  CompletableFuture<Void> join(List<NodeId> voters) {
    Optional<StateFile.Content> state = directory.state();
    if (state.isPresent() && directory.damage(state.get().stage()).isPresent()) {
      return retreat(voters).thenCompose(none -> resume(voters));
    }
    if (state.isPresent() && state.get().stage() == StateFile.Stage.VOTER) {
      throw new IllegalStateException(
          "this node is already a voter according to " + config.directory());
    }
    return resume(voters);
  }

  /**
   * Ensures that this node is not in the configuration, without a running voter.
   */
  CompletableFuture<Void> withdraw(List<NodeId> voters) {
    return directory.isOut() ? CompletableFuture.completedFuture(null) : retreat(voters);
  }

  /**
   * Has the others remove this node, then discards its corrupt or lost log.
   */
  private CompletableFuture<Void> retreat(List<NodeId> voters) {
    Retreat begun = new Retreat(config, runtime, listener, others(voters));
    retreat = begun;
    return begun
        .begin()
        .whenComplete((last, error) -> retreat = null)
        .thenAccept(
            last -> {
              LOG.warn("discarding the obsolete Raft log in {}", config.directory());
              try {
                directory.forgetLog(last);
              } catch (RuntimeException e) {
                runtime.check(e);
                throw e;
              }
            });
  }

  private List<NodeId> others(List<NodeId> voters) {
    List<NodeId> others = voters.stream().filter(v -> !v.equals(config.self())).sorted().toList();
    if (others.isEmpty()) {
      throw new IllegalArgumentException("cannot join: the list contains no other voter");
    }
    return others;
  }

  /**
   * Starts or resumes a join. An existing log is kept if its configuration includes this node,
   * which may be a voter by now; otherwise nothing relies on it.
   */
  CompletableFuture<Void> resume(List<NodeId> voters) {
    List<NodeId> others = others(voters);
    Voter made = null;
    if (directory.state().isPresent()) {
      made = open.get();
      if (!made.hasPromised()) {
        made.stop();
        made = null;
      }
    }
    if (made == null) {
      directory.beginJoin(others);
      made = open.get();
    }
    Admission begun = new Admission(config, runtime, directory, reachability, others, made, stop);
    admission = begun;
    return begun.begin();
  }

  boolean retreats() {
    return retreat != null;
  }

  /**
   * Returns whether the message was an expected response.
   */
  boolean receive(NodeId from, byte[] message) {
    return retreat != null && retreat.receive(from, message);
  }

  /**
   * Called when the newest known configuration makes this node a voter.
   */
  void counted() {
    if (admission != null) {
      admission.counted();
    }
  }

  /** The voter was stopped. */
  void ended() {
    admission = null;
  }

  void stopRetreat() {
    if (retreat != null) {
      retreat.stop();
    }
  }
}
