package io.weft.overlay.registry.atomix;

import io.weft.overlay.consensus.ConsensusEngine;
import io.weft.overlay.consensus.ConsensusListener;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.NoQuorumException;
import io.weft.overlay.consensus.StateMachine;
import io.weft.raft.RaftRuntime;
import io.weft.raft.store.DirectoryDisk;
import io.weft.raft.store.Disk;
import io.weft.raft.store.Forgotten;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consensus engine, built on the patched Atomix Raft core.
 *
 * <p>Public methods delegate to the runtime's single thread. A {@link Voter} exists from bootstrap,
 * restart or join until leave or close. An engine can rejoin after leaving.
 */
public final class AtomixEngine implements ConsensusEngine {
  private static final Logger LOG = LoggerFactory.getLogger(AtomixEngine.class);
  private static final long CLOSE_SECONDS = 10;

  private final EngineConfig config;
  private final RaftRuntime thread;
  private final GuardedRuntime runtime;
  private final EngineTasks tasks;
  private final StateMachine machine;
  private final ConsensusListener listener;
  private final VoterDirectory directory;
  private final Reachability reachability;
  private final Joins joins;
  private volatile EngineStatus status = EngineStatus.STOPPED;

  /** Whether a locally requested leave is in progress. */
  private boolean leavePending;

  private @Nullable Voter voter;
  private volatile boolean closed;

  /** Creates an engine with its own thread. */
  public AtomixEngine(EngineConfig config, StateMachine machine, ConsensusListener listener) {
    this(config, new DirectoryDisk(config.directory()), machine, listener);
  }

  AtomixEngine(EngineConfig config, Disk disk, StateMachine machine, ConsensusListener listener) {
    this(
        config,
        new ThreadRuntime(
            "weft-registry-" + config.self().shortForm(),
            config.directory().resolveSibling(ClockFile.NAME)),
        disk,
        machine,
        listener);
  }

  /** An engine on the given runtime, for example one in virtual time. */
  public AtomixEngine(
      EngineConfig config, RaftRuntime runtime, StateMachine machine, ConsensusListener listener) {
    this(config, runtime, new DirectoryDisk(config.directory()), machine, listener);
  }

  /** Uses the given disk instead of the configured directory. */
  public AtomixEngine(
      EngineConfig config,
      RaftRuntime runtime,
      Disk disk,
      StateMachine machine,
      ConsensusListener listener) {
    this.config = config;
    this.thread = runtime;
    this.runtime = new GuardedRuntime(runtime, this::onFatalError);
    this.tasks = new EngineTasks(this.runtime);
    this.machine = machine;
    this.listener = listener;
    this.directory = new VoterDirectory(config, disk);
    this.reachability = new Reachability(this.runtime, config.electionTimeoutMillis() * 2);
    this.joins =
        new Joins(config, this.runtime, listener, directory, reachability, this::open, this::stop);
  }

  @Override
  public boolean hasState() {
    return directory.state().isPresent();
  }

  /** Whether an engine on this disk would have a log to restart from. */
  public static boolean hasState(Disk disk) {
    return new StateFile(disk).read().isPresent();
  }

  @Override
  public CompletableFuture<Void> bootstrap() {
    return start(() -> {
      if (hasState()) {
        throw new IllegalStateException(
            "a registry already exists in " + config.directory() + ": restart it, or leave");
      }
      directory.wipe();
      Voter opened = open();
      CompletableFuture<Void> founded = opened.bootstrap();
      directory.becomeVoter();
      return founded;
    });
  }

  @Override
  public CompletableFuture<Void> restart() {
    return start(() -> {
      StateFile.Content content =
          directory
              .state()
              .orElseThrow(() ->
                  new IllegalStateException(
                      "there is no registry in " + config.directory() + " to restart"));
      directory
          .damage(content.stage())
          .ifPresent(damage -> {
            throw new IllegalStateException(
                damage + ": this voter must be removed by the others and rejoin");
          });
      if (content.stage() == StateFile.Stage.JOINING) {
        return joins.resume(content.voters());
      }
      open().resume();
      return CompletableFuture.completedFuture(null);
    });
  }

  @Override
  public CompletableFuture<Void> join(List<NodeId> voters) {
    return start(() -> joins.join(voters));
  }

  @Override
  public CompletableFuture<Void> leave(List<NodeId> voters) {
    return tasks.begin(() -> {
      if (voter == null && !joins.isRemovingSelf()) {
        return directory.hasIntactLog() ? reopenAndLeave(voters) : joins.withdraw(voters);
      }
      return leaveRunning(voters);
    });
  }

  /**
   * Restarts the voter in order to leave. After an abandoned join, committing the removal may need
   * this node's vote.
   */
  private CompletableFuture<Void> reopenAndLeave(List<NodeId> voters) {
    open().resume();
    return leaveRunning(voters).whenComplete((_, _) -> stop("the attempt to leave has ended"));
  }

  private CompletableFuture<Void> leaveRunning(List<NodeId> voters) {
    Voter leaving = running();
    if (leaving.voters().equals(List.of(config.self()))) {
      throw new IllegalStateException("the last voter cannot leave; close it");
    }
    leavePending = true;
    return leaving
        .leave(voters, config.membershipTimeoutMillis())
        .whenComplete((none, error) -> leavePending = false)
        .thenAccept(out -> {
          stop("this node left the voters");
          forgetLog(out);
        });
  }

  /**
   * Stops a leader that committed its own removal at another node's request. No local caller is
   * waiting to clean up, so it could otherwise never rejoin.
   */
  private void stopIfRemoved() {
    Voter present = voter;
    Forgotten out = present == null ? null : present.removal();
    if (out != null && !leavePending) {
      stop("this node was removed from the voters");
      forgetLog(out);
    }
  }

  private void forgetLog(Forgotten out) {
    try {
      directory.forgetLog(out);
    } catch (RuntimeException e) {
      runtime.check(e);
      throw e;
    }
  }

  @Override
  public CompletableFuture<Void> remove(NodeId dead) {
    return tasks.begin(() -> {
      if (dead.equals(config.self())) {
        throw new IllegalArgumentException("a voter cannot remove itself; it must leave");
      }
      return running().remove(dead, config.membershipTimeoutMillis());
    });
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command) {
    if (command.length > MAX_COMMAND_BYTES) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "the command has " + command.length + " bytes; the limit is " + MAX_COMMAND_BYTES));
    }
    byte[] copy = command.clone();
    return tasks.begin(() -> {
      if (voter == null) {
        throw new NoQuorumException("this node is not a registry voter", List.of());
      }
      return voter.submit(copy);
    });
  }

  @Override
  public void receive(NodeId from, byte[] message) {
    receive(from, message, false);
  }

  @Override
  public void receiveFromOutside(NodeId from, byte[] message) {
    receive(from, message, true);
  }

  private void receive(NodeId from, byte[] message, boolean outside) {
    if (message.length > MAX_MESSAGE_BYTES) {
      LOG.debug("dropped a message of {} bytes from {}", message.length, from);
      return;
    }
    tasks.message(() -> {
      boolean good =
          voter != null ? voter.receive(from, message, outside) : joins.receive(from, message);
      if (good) {
        reachability.heard(from);
      }
    });
  }

  @Override
  public void peerUp(NodeId peer) {
    runtime.execute(() -> {
      reachability.up(peer);
      if (voter != null) {
        voter.peerUp(peer);
      }
    });
  }

  @Override
  public void peerSuspected(NodeId peer) {
    runtime.execute(() -> {
      if (voter != null) {
        voter.wakeFor(peer);
      }
    });
  }

  @Override
  public void peerDown(NodeId peer) {
    runtime.execute(() -> {
      reachability.down(peer);
      if (voter != null) {
        voter.peerDown(peer);
      }
    });
  }

  @Override
  public EngineStatus status() {
    return status;
  }

  @Override
  public CompletableFuture<Void> handOver() {
    return tasks.begin(
        () -> voter == null ? CompletableFuture.completedFuture(null) : voter.handOver());
  }

  @Override
  public void close() {
    if (closed) {
      return; // the thread may have exited
    }
    if (!tasks.finish(this::closeNow, CLOSE_SECONDS)) {
      LOG.warn("the Raft engine did not close within {} s", CLOSE_SECONDS);
    }
  }

  private void closeNow() {
    if (closed) {
      return;
    }
    closed = true;
    tasks.end("the engine is closed");
    try {
      stop("the engine is closed");
    } finally {
      if (thread instanceof ThreadRuntime real) {
        real.close();
      }
    }
  }

  private Voter open() {
    Voter opened =
        new Voter(
            config, runtime, directory.open(), machine, listener, reachability, this::publish);
    voter = opened;
    return opened;
  }

  private void stop(String reason) {
    joins.stopSelfRemoval();
    Voter stopping = voter;
    if (stopping != null) {
      voter = null;
      joins.ended();
      LOG.debug("stopping: {}", reason);
      stopping.stop();
      publish(EngineStatus.STOPPED);
    }
  }

  /**
   * Mutes the node immediately on a fatal error. Shutdown runs as a later task, since Atomix cannot
   * be stopped reentrantly.
   */
  private void onFatalError(Throwable cause) {
    String why =
        "the Raft engine cannot use its log in %s: %s"
            .formatted(config.directory(), rootMessage(cause));
    tasks.end(why);
    boolean disk = root(cause) instanceof IOException;
    LOG.atError().setCause(disk ? null : cause).log("{}", why);
    if (voter != null) {
      voter.mute();
    }
    runtime.always(() -> {
      if (disk) {
        listener.diskFailed(why); // first, or a leaving host takes the stop for its removal
      }
      try {
        stop(why);
      } catch (RuntimeException | Error e) { // the listener must still be notified
        LOG.warn("the Raft engine did not shut down cleanly", e);
      }
      publish(EngineStatus.STOPPED);
      if (!disk) {
        listener.failed(why);
      }
    });
  }

  private static Throwable root(Throwable thrown) {
    Throwable root = thrown;
    for (int depth = 0; root.getCause() != null && depth < GuardedRuntime.MAX_CAUSES; depth++) {
      root = root.getCause();
    }
    return root;
  }

  private static String rootMessage(Throwable thrown) {
    Throwable root = root(thrown);
    return root instanceof Error || root.getMessage() == null ? root.toString() : root.getMessage();
  }

  private Voter running() {
    if (voter == null) {
      throw new IllegalStateException("this node is not a registry voter");
    }
    return voter;
  }

  private void publish(EngineStatus now) {
    EngineStatus before = status;
    status = now;
    Voter present = voter;
    if (present != null && present.votes()) {
      joins.onPromoted();
    }
    if (present != null && present.removal() != null) {
      runtime.always(this::stopIfRemoved); // Atomix cannot be stopped reentrantly
    }
    if (before.role() != now.role()
        || before.term() != now.term()
        || !before.leader().equals(now.leader())
        || !before.voterIds().equals(now.voterIds())) {
      listener.statusChanged(now);
    }
  }

  private CompletableFuture<Void> start(Supplier<CompletableFuture<Void>> task) {
    return tasks.begin(() -> {
      if (voter != null || joins.isRemovingSelf()) {
        throw new IllegalStateException("the engine is already running");
      }
      try {
        return task.get();
      } catch (RuntimeException e) {
        stop("it could not start");
        throw e;
      }
    });
  }
}
