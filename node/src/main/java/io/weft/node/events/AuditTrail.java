package io.weft.node.events;

import io.weft.node.audit.RotatingAuditLog;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.Problem;
import io.weft.security.audit.AuditLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes security-relevant events to the audit log.
 *
 * <p>Local decisions, such as on joins, are synced before the response is sent. Registry events are
 * batched on a separate thread, so that a commit does not block every host's control loop on the
 * disk. They are synced before the replica that contains them (see {@link #force}). After a crash,
 * later entries are replayed and logged again, unless the host catches up by snapshot.
 */
public final class AuditTrail implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private static final Set<String> LOCAL_EVENTS =
      Set.of(
          "join-granted",
          "join-refused",
          "certificate-renewed",
          "ca-retired",
          "command-forwarded",
          "identity-check",
          "identity-superseded",
          "registry-rolled-back",
          "gossip-keyring-refused");

  private static final Set<String> REGISTRY_EVENTS =
      Set.of(
          "cluster-created",
          "network-created",
          "network-updated",
          "resource-adopted",
          "route-declared",
          "route-removed",
          "dns-record-added",
          "dns-record-set",
          "dns-record-removed",
          "network-removed",
          "policy-applied",
          "policy-removed",
          "port-scan",
          "peer-refused",
          "token-created",
          "token-used",
          "token-revoked",
          "host-revoked",
          "host-role-set",
          "voters-chosen",
          "ca-key-shared",
          "ca-replaced",
          "service-created",
          "service-removed",
          "service-updated",
          "workload-identity-declared",
          "workload-identity-removed",
          "svid-issued",
          "svid-refused",
          "gossip-key-installed",
          "gossip-key-used",
          "gossip-key-removed",
          "tunnel-epoch-begun",
          "lease-granted",
          "lease-released",
          "host-removed",
          "host-approvals-changed",
          "host-registered",
          "voters-policy");

  /** The sync interval; the Raft log shares this disk. */
  private static final long SYNC_MILLIS = 500;

  /** The write interval. */
  private static final long PAUSE_MILLIS = 20;

  /** A caller that finds the queue full drains it. */
  private static final int QUEUE_CAPACITY = 4_096;

  /** The most events per write, which bounds the work that each attempt wastes on a full disk. */
  private static final int BATCH = 256;

  private final RotatingAuditLog log;
  private final BlockingQueue<HostEvent> waiting = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
  private final Semaphore wakeup = new Semaphore(1); // the first pass opens the log
  private final Thread writer;
  private volatile boolean closed;
  private volatile @Nullable String failure;

  /** A log that cannot be opened is reported and retried. */
  public AuditTrail(RotatingAuditLog log) {
    this.log = log;
    this.writer = Thread.ofPlatform().name("weft-audit").daemon(true).start(this::writeLoop);
  }

  public void record(HostEvent event) {
    boolean own = LOCAL_EVENTS.contains(event.type());
    if (!own && !REGISTRY_EVENTS.contains(event.type())) {
      return;
    }
    if (!own && !closed && waiting.offer(event)) {
      wakeup.release();
      return;
    }
    tryDrain();
    if (!waiting.offer(event)) {
      LOG.error("event=audit-not-written type={} cause=\"the backlog is full\"", event.type());
    }
    forceNow();
  }

  private static void write(AuditLog log, HostEvent event) {
    try {
      log.append(event.type(), Map.of("subject", event.subject(), "cause", event.cause()));
    } catch (IOException e) {
      notWritten(event.type(), e);
    }
  }

  private static void notWritten(String type, IOException e) {
    LOG.error("event=audit-not-written type={} cause=\"{}\"", type, e.getMessage());
  }

  /**
   * Writes the queued events. They stay queued until they are in the file, so they outlast a full
   * disk.
   */
  private synchronized void drain() throws IOException {
    while (!waiting.isEmpty()) {
      List<HostEvent> batch = waiting.stream().limit(BATCH).toList();
      log.write(open -> batch.forEach(event -> write(open, event)));
      batch.forEach(_ -> waiting.remove());
    }
  }

  private void failed(IOException e) {
    String cause = String.valueOf(e.getMessage());
    if (!cause.equals(failure)) {
      notWritten("any", e);
    }
    failure = cause;
  }

  public void problems(Consumer<Problem> report) {
    String cause = failure;
    if (cause != null) {
      report.accept(
          Problem.fail(
              "audit-not-written",
              "cannot write the audit log: " + cause,
              "make the file writable, or free some space"));
    }
  }

  private synchronized void tryDrain() {
    try {
      drain();
    } catch (IOException e) {
      failed(e);
    }
  }

  /** Writes queued events, and syncs periodically and when idle. */
  private void writeLoop() {
    boolean unforced = false;
    long forcedNanos = System.nanoTime();
    try {
      while (!closed) {
        boolean more = true;
        if (unforced) {
          more = wakeup.tryAcquire(SYNC_MILLIS, TimeUnit.MILLISECONDS);
        } else {
          wakeup.acquire();
        }
        wakeup.drainPermits();
        tryDrain();
        unforced = true;
        if (!more || System.nanoTime() - forcedNanos > SYNC_MILLIS * 1_000_000) {
          forceNow();
          unforced = false;
          forcedNanos = System.nanoTime();
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void forceNow() {
    try {
      drain();
      log.force();
      failure = null;
    } catch (IOException e) {
      failed(e);
      wakeup.release(); // to retry
    }
  }

  /** Syncs all recorded events. Each save of the replica calls this, so it skips the head file. */
  public synchronized void force() throws IOException {
    drain();
    log.forceEntries();
  }

  @Override
  public void close() throws IOException {
    closed = true;
    wakeup.release();
    try {
      writer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      try (log) {
        drain();
        log.force();
      }
    }
  }
}
