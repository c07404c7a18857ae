package io.weft.node.dns;

import io.netty.buffer.Unpooled;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.HostZonesView;
import io.weft.node.dns.host.HostZones;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.rules.LookupListener;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.EngineGuard;
import io.weft.node.dns.socket.PathWatch;
import io.weft.node.dns.socket.Resolver;
import io.weft.node.dns.socket.ResolverSet;
import io.weft.node.dns.socket.WarmUp;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.Scopes;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.SharedName;
import io.weft.vxlan.driver.DataPlane;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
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

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration DRAIN = Duration.ofSeconds(11);
  private static final Duration DRAIN_POLL = Duration.ofMillis(100);
  private static final int ADDED_HOSTS_SECONDS = 5;

  /** The longest delay of a first domain rule. The verification goes on after it. */
  private static final int CLAIMS_SECONDS = 2;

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
  private final Scopes scopes;
  private final Permits permits;
  private final EgressGaps gaps;
  private final HostZones hostZones = new HostZones(this::listenOnHost);
  private final PathWatch paths = new PathWatch(gone -> check(set -> set.recheck(gone)));
  private final Map<String, Map<String, EngineSandbox>> sandboxesByRuntime = new HashMap<>();
  private volatile List<String> failures = List.of();
  private volatile Map<String, EngineSandbox> sandboxes = Map.of();
  private volatile Runnable onChange = () -> {};
  private volatile DnsState state = DnsState.UNUSED;

  // Guarded by this.
  private @Nullable DnsLoop loop;
  private @Nullable ResolverSet resolvers;
  private @Nullable Future<?> poll;
  private @Nullable Future<?> resync;
  private @Nullable Future<?> renewal;
  private final AddedHosts addedHosts;
  private boolean closed;

  /**
   * Creates an idle service that forwards from the calling thread's namespace.
   *
   * @param resolvConf lists the upstream servers of the host
   * @param awaitUpdates blocks until all earlier changes have been passed to {@link #update}
   */
  public DnsService(Path resolvConf, Permits permits, Runnable awaitUpdates) {
    this(resolvConf, _ -> permits, awaitUpdates, false);
  }

  private DnsService(
      Path resolvConf,
      Function<NetworkNamespace, Permits> permits,
      Runnable awaitUpdates,
      boolean standby) {
    this.standby = standby;
    this.resolvConf = resolvConf;
    scopes = new Scopes(resolvConf);
    this.permits = permits.apply(host);
    gaps = new EgressGaps(host, scopes);
    addedHosts = new AddedHosts(this.permits, stats);
    this.awaitUpdates = awaitUpdates;
  }

  /** Takes the queries away from the agent's resolvers, and serves them from a fixed state. */
  public static DnsService standby(DnsState state, Map<String, EngineSandbox> sandboxes) {
    return standby(DnsFeed.RESOLV_CONF, state, sandboxes);
  }

  static DnsService standby(Path resolvConf, DnsState state, Map<String, EngineSandbox> sandboxes) {
    DnsService service = new DnsService(resolvConf, StandbyPermits::new, () -> {}, true);
    service.describe(sandboxes);
    service.state = state;
    service.reconcile();
    return service;
  }

  /**
   * Waits for pending updates, and sets the only listener for changes of the state, sandboxes or
   * resolvers. The listener must not block.
   */
  public void onChange(Runnable listener) {
    awaitUpdates.run();
    onChange = listener;
  }

  /** Returns the latest state, once the resolvers serve it. */
  public synchronized DnsState applied() {
    DnsState latest = state;
    if (queued.get()) {
      reconcile();
    }
    return latest;
  }

  public Map<String, EngineSandbox> sandboxes() {
    return sandboxes;
  }

  /**
   * Passes the sockets that own the redirect tables to an action, which runs in the host's
   * namespace. None closes meanwhile.
   */
  public synchronized void withRedirects(Consumer<Map<Resolver, Integer>> action) {
    Map<Resolver, Integer> sockets = resolvers == null ? Map.of() : resolvers.redirects();
    host.run(() -> action.accept(sockets));
  }

  /** Returns a standby's new queries to the agent. Those in flight are served until it closes. */
  public synchronized void drain() {
    if (resolvers != null) {
      resolvers.drain();
    }
  }

  /** Waits for the queries in flight, once another resolver gets the new ones. */
  public void awaitQueries() {
    long start = System.nanoTime();
    // Twice in a row, because the event loop may not have read a query or written a response yet.
    for (int idle = 0; idle < 2 && System.nanoTime() - start < DRAIN.toNanos(); ) {
      LockSupport.parkNanos(DRAIN_POLL.toNanos());
      idle = stats.isIdle() ? idle + 1 : 0;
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
  public void describe(Map<String, EngineSandbox> sandboxes) {
    merge("docker", sandboxes);
    submit(() -> check(ResolverSet::updateNeighbours));
    submit(() ->
        check(set -> {
          var _ = set.verifyClaims();
        })); // Their servers may be known only now.
  }

  /** Publishes the bridges of podman's containers, and serves their names before returning. */
  public void describeBridges(Map<String, EngineSandbox> sandboxes) {
    merge("podman", sandboxes);
    check(ResolverSet::updateNeighbours);
  }

  private void merge(String runtime, Map<String, EngineSandbox> described) {
    synchronized (sandboxesByRuntime) {
      sandboxesByRuntime.put(runtime, described);
      Map<String, EngineSandbox> all = new HashMap<>();
      sandboxesByRuntime.values().forEach(all::putAll);
      scopes.describe(all);
      sandboxes = all.equals(sandboxes) ? sandboxes : all; // a new map is saved for the standby
    }
  }

  /**
   * Sets a namespace's added hosts, and waits briefly until the filter permits the allowed ones.
   * They must come from the engine, since a container can edit its /etc/hosts. Not for the control
   * thread.
   */
  public void addHosts(String netns, Map<String, List<InetAddress>> hosts) {
    if (hosts.isEmpty()) {
      synchronized (this) {
        addedHosts.remove(netns); // the path may have belonged to another container
      }
      return;
    }
    awaitUpdates.run();
    CompletableFuture<Void> permitted;
    synchronized (this) {
      permitted = addedHosts.put(netns, hosts, state);
      reconcile();
    }
    // The next renewal retries a failure.
    permitted
        .handle((_, _) -> true)
        .completeOnTimeout(false, ADDED_HOSTS_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /**
   * Waits briefly until the containers' earlier lookups are verified for their new domain rules.
   * Not for the control thread.
   */
  public void verifyClaims() {
    awaitUpdates.run();
    refresh();
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    check(set -> pending.add(set.verifyClaims()));
    pending.forEach(done ->
        done.handle((_, _) -> true)
            .completeOnTimeout(false, CLAIMS_SECONDS, TimeUnit.SECONDS)
            .join());
  }

  /** Reports a response that an outside server sent to the endpoint at this bridge port. */
  public void observeResponse(String port, ByteBuffer message) {
    DirectLookups.report(
        state.clients().values(), port, Unpooled.wrappedBuffer(message), stats.listener());
  }

  /** Sets the only listener. */
  public void onLookup(LookupListener listener) {
    stats.onLookup(listener);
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
      if (resolvers == null || closed) {
        return false;
      }
      boolean serving = resolvers.serves(netns);
      afterChange(resolvers);
      return serving;
    }
  }

  /** Closes Docker's resolver in a namespace, until one of Weft's takes over there. */
  public synchronized void guardUntilServed(String netns) {
    if (resolvers == null || !resolvers.serves(netns)) {
      try (NetworkNamespace inside = NetworkNamespace.open(Path.of(netns))) {
        inside.run(EngineGuard::installLasting);
      }
    }
  }

  /** Starts or stops the zones of exposed networks before returning. Not for the control thread. */
  public void serveHostNow() {
    awaitUpdates.run();
    reconcile();
    hostZones.reconcileNow();
  }

  public HostZonesView hostZones() {
    return new HostZonesView(hostZones.status());
  }

  private Resolver listenOnHost(DnsState.Exposed zone) {
    return new Resolver(
        loop(),
        stats,
        host.call(NetworkNamespace::current),
        zone,
        Resolver.Engine.ABSENT,
        scopes.authoritative(zone.networkId()));
  }

  public DnsStats stats() {
    return stats;
  }

  /** Reports namespaces whose resolver cannot start, gaps in egress policy, and ambiguous names. */
  public void problems(Consumer<Problem> report) {
    gaps.problems(report);
    List<String> causes = failures;
    if (!causes.isEmpty()) {
      report.accept(
          Problem.warn(
              "dns-unavailable",
              "namespaces without DNS: " + causes.size() + "; the log names them",
              causes.getFirst()));
    }
    for (var zone : hostZones.status()) {
      if (zone.error() != null) {
        report.accept(
            Problem.warn(
                "dns-unavailable", "this host cannot resolve " + zone.zone(), zone.error()));
      }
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

  private synchronized void refresh() {
    queued.set(false);
    try {
      reconcile();
    } catch (RuntimeException e) {
      LOG.warn("event=dns-update-failed", e);
    }
  }

  private synchronized void check(Consumer<ResolverSet> task) {
    try {
      if (resolvers != null && !closed) {
        task.accept(resolvers);
        afterChange(resolvers);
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
    if (resolvers == null) {
      // Closing is slow, so it runs outside the lock that serveNow needs.
      resolvers =
          new ResolverSet(loop(), stats, scopes, paths::add, resolver -> submit(resolver::close));
    }
    addedHosts.update(current);
    resolvers.reconcile(current);
    hostZones.update(current.exposed());
    if (!standby) {
      gaps.update(current.clients().values());
    }
    afterChange(resolvers);
  }

  private void afterChange(ResolverSet set) {
    failures = set.failures();
    onChange.run();
    renewal =
        repeat(renewal, !addedHosts.isEmpty(), AddedHosts.RENEWAL, _ -> addedHosts.renew(state));
    poll = repeat(poll, set.needsPolling(), POLL, ResolverSet::poll);
    resync =
        repeat(resync, !state.clients().isEmpty(), DataPlane.RESYNC, all -> all.recheck(_ -> true));
  }

  /** Starts, keeps or cancels a periodic check. */
  private @Nullable Future<?> repeat(
      @Nullable Future<?> timer, boolean wanted, Duration period, Consumer<ResolverSet> task) {
    if (wanted && timer == null) {
      long millis = period.toMillis();
      return worker.scheduleWithFixedDelay(
          () -> check(task), millis, millis, TimeUnit.MILLISECONDS);
    }
    if (!wanted && timer != null) {
      timer.cancel(false);
    }
    return wanted ? timer : null;
  }

  synchronized boolean isPolling() {
    return poll != null;
  }

  private synchronized DnsLoop loop() {
    if (loop == null) {
      loop = new DnsLoop(host, standby, permits);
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
        resolvers.close();
      }
    }
    gaps.close();
    hostZones.close();
    paths.close();
    worker.close();
    synchronized (this) {
      if (loop != null) {
        loop.close();
      }
    }
    host.close();
  }
}
