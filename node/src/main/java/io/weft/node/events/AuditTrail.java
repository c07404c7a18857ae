package io.weft.node.events;

import io.weft.overlay.agent.control.HostEvent;
import io.weft.security.audit.AuditLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the audit log those events that somebody may have to answer for.
 *
 * <p>What this host itself decides about a host that wants to join is on the disk before the answer
 * is on its way. What the registry has decided is written by a thread of its own, many lines at a
 * time: else each write of the registry would cost every host's control loop a line and a disk's
 * time once more. Those lines are on the disk before the registry's copy that tells of the same
 * (see {@link #force}): after a crash a host takes in anew what came after its copy, and writes it
 * down again, unless so much has come meanwhile that it gets the state whole.
 */
public final class AuditTrail implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private static final Set<String> OWN_DECISIONS =
      Set.of(
          "join-granted",
          "join-refused",
          "certificate-renewed",
          "ca-retired",
          "identity-check",
          "identity-superseded",
          "registry-rolled-back",
          "gossip-keyring-refused");

  private static final Set<String> OF_THE_REGISTRY =
      Set.of(
          "cluster-created",
          "network-created",
          "network-removed",
          "policy-applied",
          "policy-removed",
          "port-scan",
          "token-created",
          "token-used",
          "token-revoked",
          "host-revoked",
          "voters-chosen",
          "ca-key-shared",
          "ca-replaced",
          "service-created",
          "service-removed",
          "service-updated",
          "gossip-key-installed",
          "gossip-key-used",
          "gossip-key-removed",
          "tunnel-epoch-begun",
          "lease-granted",
          "lease-released",
          "host-removed",
          "host-registered",
          "voters-policy");

  /** Lines of so long are forced together: it is the same disk that the registry waits for. */
  private static final long GATHER_MILLIS = 500;

  /** Lines of so long are written together. */
  private static final long PAUSE_MILLIS = 20;

  /** Whoever has one more to say writes them all. */
  private static final int MOST_WAITING = 4_096;

  /** Bounds the work that each attempt wastes on a full disk. */
  private static final int BATCH = 256;

  /** Opens the log; called again until it succeeds. */
  public interface Opener {
    AuditLog open() throws IOException;
  }

  private final Opener opener;
  private @Nullable AuditLog log;
  private final BlockingQueue<HostEvent> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
  private final Semaphore news = new Semaphore(0);
  private final Thread writer;
  private volatile boolean closed;

  public AuditTrail(AuditLog log) {
    this(() -> log);
  }

  public AuditTrail(Opener opener) {
    this.opener = opener;
    this.writer = Thread.ofPlatform().name("weft-audit").daemon(true).start(this::writeWhatComes);
  }

  public void record(HostEvent event) {
    boolean own = OWN_DECISIONS.contains(event.type());
    if (!own && !OF_THE_REGISTRY.contains(event.type())) {
      return;
    }
    if (!own && !closed && waiting.offer(event)) {
      news.release();
      return;
    }
    writeWhatWaits();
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

  /** Events stay queued until they are in the file, so they outlast a full disk. */
  private synchronized AuditLog drain() throws IOException {
    AuditLog open = log != null ? log : opener.open();
    log = open;
    while (!waiting.isEmpty()) {
      List<HostEvent> batch = waiting.stream().limit(BATCH).toList();
      batch.forEach(event -> write(open, event));
      open.flush();
      batch.forEach(_ -> waiting.remove());
    }
    return open;
  }

  private void writeWhatWaits() {
    try {
      drain();
    } catch (IOException e) {
      notWritten("any", e);
    }
  }

  /** Writes what comes, and forces it now and then, and when nothing more comes. */
  private void writeWhatComes() {
    boolean unforced = false;
    long forcedNanos = System.nanoTime();
    try {
      while (!closed) {
        boolean more = true;
        if (unforced) {
          more = news.tryAcquire(GATHER_MILLIS, TimeUnit.MILLISECONDS);
        } else {
          news.acquire();
        }
        news.drainPermits();
        writeWhatWaits();
        unforced = true;
        if (!more || System.nanoTime() - forcedNanos > GATHER_MILLIS * 1_000_000) {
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

  private void forceNow() {
    try {
      force();
    } catch (IOException e) {
      notWritten("any", e);
    }
  }

  /** Brings all that was recorded to the disk. */
  public void force() throws IOException {
    drain().force();
  }

  @Override
  public void close() throws IOException {
    closed = true;
    news.release();
    try {
      writer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      force();
    } finally {
      if (log != null) {
        log.close();
      }
    }
  }
}
