package io.weft.overlay.registry.atomix;

import io.weft.overlay.consensus.ConsensusListener;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.EpochEngine;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryMachine;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Writes the first log of a recovery epoch, with this node as the only voter and the state encoded
 * as commands. Joiners replicate it like any log. It takes effect with {@link EpochLogs#begin}.
 */
public final class EpochFounder implements AutoCloseable {
  private final RegistryMachine machine = new RegistryMachine();
  private final EpochEngine engine;
  private final RandomGenerator random;
  private long index;

  /**
   * The new epoch's registry.
   *
   * @param index the log's last index
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Founded(long index, byte[] state) {}

  /**
   * The epoch's log must not exist yet.
   *
   * @param random generates idempotency keys
   */
  public EpochFounder(EpochEngine.Logs logs, long epoch, RandomGenerator random) {
    this.random = random;
    this.engine = new EpochEngine(logs, epoch, () -> machine, new Listener());
  }

  /** Writes the log; completes once it is committed and durable. */
  public CompletableFuture<Founded> found(RecoveryEpoch epoch, byte[] state)
      throws MalformedRegistryException {
    List<RegistryCommand> commands = epoch.begin(state);
    CompletableFuture<Void> done = engine.bootstrap();
    for (RegistryCommand command : commands) {
      done = done.thenCompose(none -> submit(command));
    }
    return done.thenApply(none -> new Founded(index, machine.state().snapshot()));
  }

  private CompletableFuture<Void> submit(RegistryCommand command) {
    byte[] key = new byte[RegistryLimits.IDEMPOTENCY_KEY_BYTES];
    random.nextBytes(key);
    return engine
        .submit(RegistryCodec.encode(key, command))
        .thenAccept(answer -> {
          try {
            if (ResultCodec.decode(answer) instanceof CommandResult.Refused refused) {
              throw new IllegalStateException(refused.message());
            }
          } catch (MalformedRegistryException e) {
            throw new IllegalStateException(e.getMessage(), e);
          }
        });
  }

  @Override
  public void close() {
    engine.close();
  }

  private final class Listener implements ConsensusListener {
    @Override
    public void send(NodeId to, byte[] message) {}

    @Override
    public void committed(long committed, long timeMillis, byte[] command, byte[] result) {
      index = committed;
    }

    @Override
    public void restored(long restored, byte[] snapshot) {}

    @Override
    public void statusChanged(EngineStatus status) {}
  }
}
