package io.weft.node.dns;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.SharedName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a resolver in every namespace that has an endpoint with DNS enabled. One event loop serves
 * all queries, and one worker builds zones and does what blocks. Neither starts before first use.
 * Thread-safe.
 */
public final class DnsService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DnsService.class);

  /** How often to retry failures and to release namespaces whose path is gone. */
  private static final int RECHECK_SECONDS = 1;

  private final NetworkNamespace host = NetworkNamespace.current();
  private final Path resolvConf;
  private final Runnable awaitUpdates;
  private final boolean standby;
  private final ScheduledExecutorService worker =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("weft-dns-worker").daemon().factory());
  private final AtomicBoolean queued = new AtomicBoolean();
  private final AtomicBoolean prepared = new AtomicBoolean();
  private final DnsStats stats = new DnsStats();
  private final Scopes scopes = new Scopes();
  private volatile List<String> failures = List.of();
  private volatile DnsState state = DnsState.UNUSED;

  // Guarded by this.
  private @Nullable DnsLoop loop;
  private @Nullable ResolverSet resolvers;
  private @Nullable Future<?> recheck;
  private boolean closed;

  /**
   * Creates an idle service that forwards from the calling thread's namespace.
   *
   * @param resolvConf lists the upstream servers for namespaces other than Docker's
   * @param awaitUpdates blocks until all earlier changes have been passed to {@link #update}
   */
  public DnsService(Path resolvConf, Runnable awaitUpdates) {
    this(resolvConf, awaitUpdates, false);
  }

  private DnsService(Path resolvConf, Runnable awaitUpdates, boolean standby) {
    this.standby = standby;
    this.resolvConf = resolvConf;
    this.awaitUpdates = awaitUpdates;
  }

  /** Takes the queries away from the agent's resolvers, and serves them from a fixed state. */
  public static DnsService standby(DnsState state, Map<String, List<Attachment>> sandboxes) {
    DnsService service = new DnsService(DnsFeed.RESOLV_CONF, () -> {}, true);
    WarmUp.run(service.loop(), service.resolvConf);
    service.describe(sandboxes);
    service.state = state;
    service.reconcile();
    return service;
  }

  /** Returns a standby's new queries to the agent. Those in flight are served until it closes. */
  public synchronized void drain() {
    if (resolvers != null) {
      resolvers.drain();
    }
  }

  /** Publishes a new state without blocking; bursts are coalesced. Call it from one thread. */
  public void update(DnsState next) {
    if (next.clients().isEmpty() && state.clients().isEmpty()) {
      return;
    }
    state = next;
    if (queued.compareAndSet(false, true)) {
      submit(this::refresh);
    }
  }

  /** Publishes the networks of Docker's sandboxes in search order, by namespace path. */
  public void describe(Map<String, List<Attachment>> sandboxes) {
    scopes.describe(sandboxes);
  }

  /** Warms up in the background, once, so that the first {@link #serveNow} is fast. */
  public void prepare() {
    if (prepared.compareAndSet(false, true)) {
      submit(() -> WarmUp.run(loop(), resolvConf));
    }
  }

  /**
   * Starts or updates a namespace's resolver before returning. Not for the control thread.
   *
   * @return false if the path is not a namespace yet, no endpoint in it uses DNS, or the resolver
   *     failed to start; a failure is logged and retried in the background
   */
  public boolean serveNow(String netns) {
    awaitUpdates.run();
    synchronized (this) {
      reconcile();
      return resolvers != null && resolvers.serves(netns);
    }
  }

  public DnsStats stats() {
    return stats;
  }

  /** Reports namespaces whose resolver cannot start, and ambiguous names. */
  public void problems(Consumer<Problem> report) {
    List<String> causes = failures;
    if (!causes.isEmpty()) {
      report.accept(
          Problem.warn(
              "dns-unavailable",
              "namespaces without DNS: " + causes.size() + "; the log names them",
              causes.getFirst()));
    }
    List<SharedName> shared = scopes.sharedNames();
    if (!shared.isEmpty()) {
      SharedName first = shared.getFirst();
      // Labels are free text.
      String projects = String.join(", ", first.projects()).replaceAll("\\P{Print}", "?");
      String more = shared.size() > 1 ? " (and " + (shared.size() - 1) + " more)" : "";
      report.accept(
          Problem.warn(
              "dns-name-shared",
              "Compose projects %s share the name '%s' on network '%s'%s"
                  .formatted(projects, first.name(), first.network(), more),
              "clients may reach the wrong project; rename a service or take it off the network,"
                  + " or give replicas the same project name"));
    }
  }

  private void refresh() {
    queued.set(false);
    try {
      reconcile();
    } catch (RuntimeException e) {
      LOG.warn("event=dns-update-failed", e);
    }
  }

  private synchronized void recheck() {
    try {
      if (resolvers != null) {
        resolvers.recheck();
        failures = resolvers.failures();
      }
    } catch (RuntimeException e) {
      LOG.warn("event=dns-update-failed", e);
    }
  }

  private synchronized void reconcile() {
    DnsState current = state;
    boolean unused = current.clients().isEmpty();
    if (closed || (unused && resolvers == null)) {
      return;
    }
    if (!unused && recheck == null) {
      recheck =
          worker.scheduleWithFixedDelay(
              this::recheck, RECHECK_SECONDS, RECHECK_SECONDS, TimeUnit.SECONDS);
    } else if (unused && recheck != null) {
      recheck.cancel(false);
      recheck = null;
    }
    if (resolvers == null) {
      // Closing is slow, so it runs outside the lock that serveNow needs.
      resolvers =
          new ResolverSet(loop(), stats, scopes, resolvConf, resolver -> submit(resolver::close));
    }
    resolvers.reconcile(current);
    failures = resolvers.failures();
  }

  private synchronized DnsLoop loop() {
    if (loop == null) {
      loop = new DnsLoop(host, standby);
    }
    return loop;
  }

  private void submit(Runnable task) {
    try {
      worker.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=dns-task-after-close");
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (resolvers != null) {
        resolvers.reconcile(DnsState.UNUSED);
      }
    }
    worker.close();
    synchronized (this) {
      if (loop != null) {
        loop.close();
      }
    }
    host.close();
  }
}
