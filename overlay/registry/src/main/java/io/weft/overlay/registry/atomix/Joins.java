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

/** Joins an existing set of voters, from any state on disk. */
final class Joins {
  private static final Logger LOG = LoggerFactory.getLogger(Joins.class);

  private final EngineConfig config;
  private final GuardedRuntime runtime;
  private final ConsensusListener listener;
  private final VoterDirectory directory;
  private final Reachability reachability;
  private final Supplier<Voter> open;
  private final Consumer<String> stop;
  private @Nullable SelfRemoval selfRemoval;

  /** The latest attempt. */
  private @Nullable Admission admission;

  /**
   * Creates the helper.
   *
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

  /** Joins the given voters. A voter with a corrupt log has itself removed first. */
  CompletableFuture<Void> join(List<NodeId> voters) {
    Optional<StateFile.Content> state = directory.state();
    if (state.isPresent() && directory.damage(state.get().stage()).isPresent()) {
      return removeSelf(voters).thenCompose(none -> resume(voters));
    }
    if (state.isPresent() && state.get().stage() == StateFile.Stage.VOTER) {
      open.get().resume();
      return CompletableFuture.completedFuture(null);
    }
    return resume(voters);
  }

  /** Ensures that this node is not in the configuration, without a running voter. */
  CompletableFuture<Void> withdraw(List<NodeId> voters) {
    return directory.hasLeft() ? CompletableFuture.completedFuture(null) : removeSelf(voters);
  }

  /** Has the others remove this node, then discards its corrupt or lost log. */
  private CompletableFuture<Void> removeSelf(List<NodeId> voters) {
    SelfRemoval begun = new SelfRemoval(config, runtime, listener, others(voters));
    selfRemoval = begun;
    return begun
        .begin()
        .whenComplete((last, error) -> selfRemoval = null)
        .thenAccept(last -> {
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
    Voter voter = null;
    if (directory.state().isPresent()) {
      voter = open.get();
      if (!voter.isInConfiguration()) {
        voter.stop();
        voter = null;
      }
    }
    if (voter == null) {
      directory.beginJoin(others);
      voter = open.get();
    }
    Admission begun = new Admission(config, runtime, directory, reachability, others, voter, stop);
    admission = begun;
    return begun.begin();
  }

  boolean isRemovingSelf() {
    return selfRemoval != null;
  }

  /** Returns whether the message was an expected response. */
  boolean receive(NodeId from, byte[] message) {
    return selfRemoval != null && selfRemoval.receive(from, message);
  }

  /** Called when the newest known configuration makes this node a voter. */
  void onPromoted() {
    if (admission != null) {
      admission.onPromoted();
    }
  }

  /** The voter was stopped. */
  void ended() {
    admission = null;
  }

  void stopSelfRemoval() {
    if (selfRemoval != null) {
      selfRemoval.stop();
    }
  }
}
