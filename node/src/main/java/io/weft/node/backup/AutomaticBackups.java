package io.weft.node.backup;

import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.security.identity.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Backs up this host's replica on a thread of its own. Needs no quorum. */
public final class AutomaticBackups implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofHours(1);
  private static final long CHECK_SECONDS = 5;
  private static final long CLOSE_SECONDS = 10;

  /** The state of the replica at some time. */
  record Position(long index, String caFingerprint, boolean rotating, Instant time) {
    static Position of(Backup backup) {
      RegistryCopyView head = backup.head();
      return new Position(
          head.index(),
          head.caFingerprint(),
          backup.state().caRotation().isUnderWay(),
          Instant.parse(head.time()));
    }

    static Position of(ReplicaQueries core) {
      return new Position(
          core.registryIndex(),
          core.identity().caFingerprint(),
          core.registry().caRotation().isUnderWay(),
          Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }

    /**
     * Whether another backup is due. Only a backup of the current CA can stand in for a lost
     * replica, so a change of CA does not wait for the interval.
     */
    boolean isDueAfter(Position last) {
      return !caFingerprint.equals(last.caFingerprint)
          || (last.rotating && !rotating)
          || RecoveryEpoch.of(index) != RecoveryEpoch.of(last.index)
          || (index != last.index
              && Duration.between(last.time, time).abs().compareTo(INTERVAL) >= 0);
    }
  }

  private record Captured(NodeIdentity identity, Position position, Blob state) {}

  private final CoreClient calls;
  private final BackupDirectory directory;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("weft-backup").daemon().factory());
  private @Nullable Position last;
  private long lastBytes;
  private volatile @Nullable String failure;

  private AutomaticBackups(CoreClient calls, Path directory) {
    this.calls = calls;
    this.directory = new BackupDirectory(directory);
  }

  public static AutomaticBackups start(CoreClient calls, Path directory) {
    AutomaticBackups backups = new AutomaticBackups(calls, directory);
    var _ =
        backups.timer.scheduleWithFixedDelay(
            backups::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    return backups;
  }

  private void check() {
    try {
      if (isDue()) {
        backUp();
      }
      failure = null;
    } catch (IOException | RuntimeException e) {
      failure = Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
  }

  private boolean isDue() {
    if (last == null) {
      Backup newest = directory.newest();
      last = newest == null ? null : Position.of(newest);
    }
    Position previous = last;
    return calls.replica(core ->
        core.registry().created() && (previous == null || Position.of(core).isDueAfter(previous)));
  }

  private void backUp() throws IOException {
    directory.checkRoomFor(lastBytes); // spares the control thread a snapshot on every retry
    Captured replica =
        calls.replica(
            core -> new Captured(core.identity(), Position.of(core), core.registryCopy().state()));
    Position at = replica.position();
    lastBytes = replica.state().size();
    RegistryCopyView head =
        new RegistryCopyView(
            replica.identity().cluster(),
            at.caFingerprint(),
            at.index(),
            at.time().toString(),
            replica.identity().name(),
            "");
    directory.add(Backup.of(head, replica.state().toByteArray()));
    last = at;
  }

  public void problems(Consumer<Problem> report) {
    String cause = failure;
    if (cause != null) {
      report.accept(
          Problem.warn(
              "backup-failed",
              "cannot write a backup to " + directory.path() + ": " + cause,
              "free some space or repair the directory; earlier backups are kept, and the agent retries"));
    }
  }

  /** Waits for a write in progress, because the data directory may be purged next. */
  @Override
  public void close() {
    timer.shutdownNow();
    try {
      var _ = timer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
