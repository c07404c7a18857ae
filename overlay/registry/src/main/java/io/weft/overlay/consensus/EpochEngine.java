package io.weft.overlay.consensus;

import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scopes an engine to a recovery epoch. Recovery from a lost quorum starts a new log, which a
 * returning old voter must never affect. Messages therefore carry their epoch and are ignored in
 * any other. Indexes are offset by the epoch number, so they keep increasing.
 *
 * <p>Not thread-safe, except for {@link #status} and {@link #handOver}.
 */
public final class EpochEngine implements ConsensusEngine {
  /**
   * The marker before a message's 8-byte epoch. It is unambiguous, since protobuf has no field 0.
   */
  private static final byte MARK = 0;

  private static final int HEAD_BYTES = 1 + Long.BYTES;

  /** Storage for each epoch's log. */
  public interface Logs {
    /** The active epoch; initially 0. */
    long recoveryEpoch();

    /** Durably activates an epoch. Earlier logs may be deleted. */
    void begin(long epoch);

    /** Opens an engine on an epoch's log, which need not exist yet. */
    ConsensusEngine open(long epoch, StateMachine machine, ConsensusListener listener);

    void close(ConsensusEngine engine);
  }

  private final Logs logs;
  private final Supplier<StateMachine> machines;
  private final ConsensusListener listener;
  private volatile Active active;
  private volatile boolean diskFailed;

  private record Active(long recoveryEpoch, ConsensusEngine engine) {}

  /**
   * Opens the active epoch.
   *
   * @param machines creates an empty state machine for each log
   */
  public EpochEngine(Logs logs, Supplier<StateMachine> machines, ConsensusListener listener) {
    this(logs, logs.recoveryEpoch(), machines, listener);
  }

  /** Opens an inactive epoch, to write its initial log. */
  public EpochEngine(
      Logs logs, long epoch, Supplier<StateMachine> machines, ConsensusListener listener) {
    this.logs = logs;
    this.machines = machines;
    this.listener = listener;
    this.active = open(epoch);
  }

  private Active open(long epoch) {
    diskFailed = false;
    return new Active(
        epoch, logs.open(epoch, new Machine(epoch, machines.get()), new Listener(epoch)));
  }

  public long recoveryEpoch() {
    return active.recoveryEpoch();
  }

  /**
   * Switches to a later epoch and discards the current log; the node must then rejoin. Ignores
   * current and earlier epochs.
   */
  public CompletableFuture<Void> enter(long epoch) {
    if (epoch <= active.recoveryEpoch()) {
      return CompletableFuture.completedFuture(null);
    }
    try {
      logs.close(active.engine());
      logs.begin(epoch);
      active = open(epoch);
      return CompletableFuture.completedFuture(null);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Starts a task. {@code ended} receives the cause of its failure, or null on success. */
  @SuppressWarnings("FutureReturnValueIgnored") // the callback reports the outcome
  public void run(EngineTask task, Consumer<@Nullable String> ended) {
    CompletableFuture<Void> done =
        switch (task) {
          case EngineTask.Bootstrap _ -> bootstrap();
          case EngineTask.Restart _ -> restart();
          case EngineTask.JoinVoters t -> join(t.voters());
          case EngineTask.LeaveVoters t -> leave(t.voters());
          case EngineTask.RemoveVoter t -> remove(t.voter());
          case EngineTask.EnterEra t -> enter(t.recoveryEpoch());
        };
    done.whenComplete((_, error) -> ended.accept(error == null ? null : cause(error)));
  }

  /** The message of a failed task or submission. */
  public static String cause(Throwable error) {
    Throwable real =
        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    String message = real.getMessage();
    return message == null ? real.toString() : message;
  }

  @Override
  public boolean hasState() {
    return active.engine().hasState();
  }

  @Override
  public CompletableFuture<Void> bootstrap() {
    return active.engine().bootstrap();
  }

  @Override
  public CompletableFuture<Void> restart() {
    if (diskFailed) {
      logs.close(active.engine());
      active = open(active.recoveryEpoch());
    }
    return active.engine().restart();
  }

  @Override
  public CompletableFuture<Void> join(List<NodeId> voters) {
    return active.engine().join(voters);
  }

  @Override
  public CompletableFuture<Void> leave(List<NodeId> voters) {
    return active.engine().leave(voters);
  }

  @Override
  public CompletableFuture<Void> remove(NodeId voter) {
    return active.engine().remove(voter);
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command) {
    return active.engine().submit(command);
  }

  @Override
  public void receive(NodeId from, byte[] message) {
    Active now = active;
    if (epochOf(message) == now.recoveryEpoch()) {
      now.engine().receive(from, payload(message));
    }
  }

  @Override
  public void receiveFromOutside(NodeId from, byte[] message) {
    Active now = active;
    if (epochOf(message) == now.recoveryEpoch()) {
      now.engine().receiveFromOutside(from, payload(message));
    }
  }

  private static boolean isMarked(byte[] message) {
    return message.length >= HEAD_BYTES && message[0] == MARK;
  }

  private static long epochOf(byte[] message) {
    return isMarked(message) ? ByteBuffer.wrap(message).getLong(1) : 0;
  }

  /** A message without its epoch. */
  public static byte[] payload(byte[] message) {
    return isMarked(message) ? Arrays.copyOfRange(message, HEAD_BYTES, message.length) : message;
  }

  @Override
  public void peerUp(NodeId peer) {
    active.engine().peerUp(peer);
  }

  @Override
  public void peerSuspected(NodeId peer) {
    active.engine().peerSuspected(peer);
  }

  @Override
  public void peerDown(NodeId peer) {
    active.engine().peerDown(peer);
  }

  @Override
  public EngineStatus status() {
    Active now = active;
    return withOffset(now.recoveryEpoch(), now.engine().status());
  }

  private static EngineStatus withOffset(long epoch, EngineStatus status) {
    return epoch == 0
        ? status
        : new EngineStatus(
            status.role(),
            status.term(),
            status.leader(),
            status.voters().stream()
                .map(v ->
                    new EngineStatus.Voter(
                        v.id(), withOffset(epoch, v.matchIndex()), v.reachable()))
                .toList(),
            withOffset(epoch, status.commitIndex()));
  }

  /** Adds the epoch offset, except to sentinel values. */
  private static long withOffset(long epoch, long index) {
    return index > 0 ? epoch + index : index;
  }

  @Override
  public CompletableFuture<Void> handOver() {
    return active.engine().handOver();
  }

  @Override
  public void close() {
    logs.close(active.engine());
  }

  private record Machine(long epoch, StateMachine machine) implements StateMachine {
    @Override
    public byte[] apply(long index, long timeMillis, byte[] command) {
      return machine.apply(withOffset(epoch, index), timeMillis, command);
    }

    @Override
    public byte[] snapshot() {
      return machine.snapshot();
    }

    @Override
    public void restore(byte[] snapshot) {
      machine.restore(snapshot);
    }
  }

  private final class Listener implements ConsensusListener {
    private final long epoch;

    Listener(long epoch) {
      this.epoch = epoch;
    }

    @Override
    public void send(NodeId to, byte[] message) {
      listener.send(
          to,
          epoch == 0
              ? message
              : ByteBuffer.allocate(HEAD_BYTES + message.length)
                  .put(MARK)
                  .putLong(epoch)
                  .put(message)
                  .array());
    }

    @Override
    public void committed(long index, long timeMillis, byte[] command, byte[] result) {
      listener.committed(withOffset(epoch, index), timeMillis, command, result);
    }

    @Override
    public void restored(long index, byte[] snapshot) {
      listener.restored(withOffset(epoch, index), snapshot);
    }

    @Override
    public void statusChanged(EngineStatus status) {
      listener.statusChanged(withOffset(epoch, status));
    }

    @Override
    public void failed(String cause) {
      listener.failed(cause);
    }

    @Override
    public void diskFailed(String cause) {
      diskFailed = true;
      listener.diskFailed(cause);
    }
  }
}
