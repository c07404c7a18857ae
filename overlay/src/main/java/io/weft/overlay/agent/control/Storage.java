package io.weft.overlay.agent.control;

import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.request.Refusal;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the endpoints and the replica, and retries while the disk is full or read-only.
 *
 * <p>Removals go ahead unsaved, because a disk that lists too many addresses is safe. Whatever
 * takes an address or gives up a lease must check {@link #refusal} after saving (INV-IPAM-1).
 */
public final class Storage implements Controller {
  public static final String REMEDY =
      "free space or make the file system writable; the agent recovers by itself";

  private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

  /** A write outside a step failed. {@link HostEffects#saveLocal} repeats it. */
  public record WriteFailed(String cause) implements HostInput {}

  private final Supplier<HostEffects> out;
  private final LongSupplier nowNanos;
  private LocalState durable;
  private LocalState latest;
  private Runnable postponedReplica = () -> {};
  private @Nullable String failure;
  private long retryNanos;

  Storage(LocalState stored, Supplier<HostEffects> out, LongSupplier nowNanos) {
    this.out = out;
    this.nowNanos = nowNanos;
    durable = stored;
    latest = stored;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(WriteFailed.class, write -> failed(write.cause()));
  }

  public void saveRegistry(long index, byte[] state) {
    saveReplica(() -> out.get().saveRegistry(index, state));
  }

  public void saveRegistry(RegistryTail tail) {
    saveReplica(() -> out.get().saveRegistryTail(tail));
  }

  private void saveReplica(Runnable write) {
    if (isWritable()) {
      write.run();
    } else {
      postponedReplica = write;
    }
  }

  void saveLocal(LocalState state) {
    latest = state;
    if (isWritable()) {
      write(state);
    }
  }

  private void write(LocalState state) {
    try {
      out.get().saveLocal(state);
      durable = state;
      failure = null;
    } catch (UncheckedIOException e) {
      failed(String.valueOf(e.getMessage()));
    }
  }

  private void failed(String cause) {
    failure = cause;
    retryNanos = nowNanos.getAsLong() + RETRY_NANOS;
  }

  /**
   * Retries the failed saves. Endpoint removals are written first, because the newer replica may no
   * longer show why their addresses were lost.
   */
  void retry() {
    if (isWritable()) {
      return;
    }
    write(
        durable.with(
            durable.endpoints().stream()
                .filter(e -> latest.byId().containsKey(e.record().id()))
                .toList()));
    if (isWritable()) {
      postponedReplica.run();
      postponedReplica = () -> {};
      write(latest);
    }
  }

  /** False from a failed write until everything has been saved. */
  public boolean isWritable() {
    return failure == null;
  }

  /** Why the last save is not durable, or null if it is. */
  public @Nullable Refusal refusal() {
    return isWritable() ? null : new Refusal(Refusal.Kind.FAILED, failure + "; " + REMEDY);
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() <= nowNanos.getAsLong()) {
      retry();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return isWritable() ? Long.MAX_VALUE : retryNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (failure != null) {
      report.accept(Problem.fail("disk-write-failed", failure, REMEDY));
    }
  }
}
