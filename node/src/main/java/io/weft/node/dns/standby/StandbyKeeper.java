package io.weft.node.dns.standby;

import io.weft.node.dns.DnsService;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.agent.control.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link SnapshotFile} and a {@link Watcher} current while the host has DNS clients, so
 * that a standby resolver can follow this agent. Thread-safe.
 */
public final class StandbyKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyKeeper.class);
  private static final Duration DEBOUNCE = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** The longest wait for a standby, whose start takes longer with every container. */
  private static final Duration HANDOVER = Duration.ofSeconds(45);

  /** Saving takes at most one part in this many of a core. */
  private static final int COST_FACTOR = 50;

  private final SnapshotFile file;
  private final DnsService service;
  private final String token = UUID.randomUUID().toString();
  private final AtomicBoolean queued = new AtomicBoolean();
  private volatile long notBefore = System.nanoTime();
  private volatile @Nullable String failure;

  // Guarded by this.
  private @Nullable Snapshot saved;
  private @Nullable Watcher watcher;
  private List<?> watched = List.of();
  private boolean closed;

  public StandbyKeeper(Path socket, DnsService service) {
    this.file = new SnapshotFile(socket);
    this.service = service;
    // Nothing outlives a container's first process.
    closed = ProcessHandle.current().pid() == 1;
  }

  /** Takes over from the previous agent's standby. */
  public void start() {
    service.onChange(this::schedule);
    schedule();
  }

  /** The state that the previous agent left, if any. */
  public static DnsState previous(Path socket) {
    try {
      return new SnapshotFile(socket).read().state();
    } catch (NoSuchFileException _) {
      return DnsState.UNUSED;
    } catch (IOException e) {
      LOG.warn("event=dns-snapshot-ignored cause=\"{}\"", e.getMessage());
      return DnsState.UNUSED;
    }
  }

  /**
   * Starts this build's standby for a running agent, if that has DNS clients. After an upgrade, the
   * agent cannot start its own, because its jars are gone.
   *
   * @return ends that standby
   */
  public static Runnable startStandby(Path socket) throws IOException {
    SnapshotFile file = new SnapshotFile(socket);
    Optional<String> token = file.token();
    if (token.isEmpty()) {
      return () -> {};
    }
    Watcher watcher = new Watcher(file, token.get(), List.of());
    if (!watcher.trigger(HANDOVER)) {
      throw new IOException("the standby resolver did not start; see " + file.log());
    }
    return watcher::kill;
  }

  private void schedule() {
    if (queued.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(DEBOUNCE.toNanos(), TimeUnit.NANOSECONDS)
          .execute(this::refreshIfDue);
    }
  }

  /** A new local client is saved at once, because the standby would not serve it at all. */
  @SuppressWarnings("ReferenceEquality")
  private synchronized void refreshIfDue() {
    boolean newClients =
        failure == null
            && (saved == null || saved.state().clients() != service.applied().clients());
    if (closed || newClients || System.nanoTime() - notBefore >= 0) {
      refresh();
    } else {
      queued.set(false);
      schedule();
    }
  }

  private synchronized void refresh() {
    queued.set(false);
    if (closed) {
      return;
    }
    try {
      save();
      failure = null;
    } catch (IOException | RuntimeException e) {
      if (failure == null) {
        LOG.warn("event=dns-standby-unavailable cause=\"{}\"", e.toString());
      }
      failure = e.toString();
      notBefore = System.nanoTime() + RETRY.toNanos();
      schedule();
    }
  }

  @SuppressWarnings("ReferenceEquality") // comparing the contents costs as much as saving them
  private void save() throws IOException {
    Snapshot now = new Snapshot(service.applied(), service.sandboxes());
    if (now.state().clients().values().stream().noneMatch(DnsState.Client::dns)) {
      forget();
      return;
    }
    // The watcher comes first, because the new token ends the previous standby.
    service.withRedirects(this::watch);
    Snapshot last = saved;
    if (last == null || last.state() != now.state() || last.sandboxes() != now.sandboxes()) {
      long start = System.nanoTime();
      file.write(token, now);
      saved = now;
      if (last != null) { // the first write also loads classes
        notBefore = start + Math.min(RETRY.toNanos(), COST_FACTOR * (System.nanoTime() - start));
      }
    }
  }

  /** Compares the sockets' owners, since a descriptor's number may have been reused. */
  private void watch(Map<?, Integer> sockets) {
    Watcher old = watcher;
    List<?> owners = List.copyOf(sockets.keySet());
    if (old == null || !old.isAlive() || !owners.equals(watched)) {
      watcher = new Watcher(file, token, List.copyOf(sockets.values()));
      watched = owners;
      if (old != null) {
        old.cancel();
      }
    }
  }

  private void forget() throws IOException {
    if (watcher != null) {
      watcher.cancel();
      watcher = null;
    }
    saved = null;
    file.delete();
  }

  public void problems(Consumer<Problem> report) {
    String cause = failure;
    if (cause != null) {
      report.accept(
          Problem.warn(
              "dns-standby-unavailable",
              "names will not resolve while this agent is down: " + cause,
              "check that sh is on the agent's PATH, and that it can write " + file.path()));
    }
  }

  /** Leaves no standby, for a host that is no longer in its cluster. */
  public synchronized void withdraw() {
    closed = true;
    try {
      forget();
    } catch (IOException e) {
      LOG.warn("event=dns-snapshot-not-removed cause=\"{}\"", e.toString());
    }
  }

  /** Starts the standby, and finishes the queries in flight, so that a planned stop loses none. */
  @Override
  public synchronized void close() throws IOException {
    if (saved != null && !Files.exists(file.path())) {
      withdraw(); // by 'weft down'
    }
    refresh();
    closed = true;
    Watcher last = watcher;
    watcher = null;
    if (last != null) {
      boolean _ = last.trigger(HANDOVER);
      service.awaitQueries();
    }
  }
}
