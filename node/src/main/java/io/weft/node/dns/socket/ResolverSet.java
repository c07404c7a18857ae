package io.weft.node.dns.socket;

import io.weft.collect.PersistentMap;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.pipeline.Scope;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.DnsState.Client;
import io.weft.node.dns.state.Scopes;
import io.weft.overlay.dns.EgressRules;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the running resolvers with a {@link DnsState}. Namespaces are identified by inode,
 * because several paths can lead to one namespace and a path can be reused. Not thread-safe.
 */
public final class ResolverSet {
  private static final Logger LOG = LoggerFactory.getLogger(ResolverSet.class);

  /** Unwatched paths checked per {@link #poll}. */
  private static final int RECHECK_BATCH = 128;

  private static final Duration LOCATE_TIMEOUT = Duration.ofSeconds(10);

  private final DnsLoop loop;
  private final DnsStats stats;
  private final Predicate<String> watch;
  private final Consumer<Resolver> retire;
  private final Map<Inode, Running> running = new HashMap<>();
  private final long nsfsDevice = Inode.of("/proc/self/ns/net").orElseThrow().device();
  private final Scopes scopes;
  private final Map<Inode, Map<String, Client>> wanted = new HashMap<>();
  private final Map<Inode, String> failures = new HashMap<>();

  private final Map<String, Inode> located = new HashMap<>();

  /** DNS clients whose path cannot be watched, least recently checked first. */
  private final Set<String> unwatched = new LinkedHashSet<>();

  /** Clients whose path is not a namespace, or not yet, and since when. */
  private final Map<String, Long> unlocated = new HashMap<>();

  /** Those of them that have waited too long for DNS, and the cause to report. */
  private final Map<String, String> overdue = new TreeMap<>();

  /** Namespaces that stay guarded because the filter has domain rules that the replica lacks. */
  private final Set<Inode> heldGuards = new HashSet<>();

  /** Namespaces under domain rules that an endpoint's interface has not reached yet. */
  private final Set<Inode> awaitingLinks = new HashSet<>();

  private PersistentMap<String, Client> clientsById = PersistentMap.empty();

  private record Running(
      Resolver resolver, Resolver.Engine engine, List<Client> clients, List<InetAddress> replaced) {
    CompletableFuture<Void> verifyClaims() {
      return engine != Resolver.Engine.ABSENT
              && (Scopes.rulesOf(clients).limitsNames()
                  || clients.stream().anyMatch(c -> c.audited().hasDomains()))
          ? resolver.verifyClaims()
          : CompletableFuture.completedFuture(null);
    }
  }

  private record Inode(long device, long number) {
    static Optional<Inode> of(String path) {
      try {
        Map<String, Object> stat = Files.readAttributes(Path.of(path), "unix:dev,ino");
        return stat.get("dev") instanceof Long device && stat.get("ino") instanceof Long number
            ? Optional.of(new Inode(device, number))
            : Optional.empty();
      } catch (IOException e) {
        return Optional.empty();
      }
    }
  }

  /**
   * Passes obsolete resolvers to {@code retire}, which must close them. See {@link PathWatch#add}
   * for {@code watch}.
   */
  public ResolverSet(
      DnsLoop loop,
      DnsStats stats,
      Scopes scopes,
      Predicate<String> watch,
      Consumer<Resolver> retire) {
    this.loop = loop;
    this.stats = stats;
    this.scopes = scopes;
    this.watch = watch;
    this.retire = retire;
  }

  public void reconcile(DnsState state) {
    scopes.update(state);
    List<String> changed = new ArrayList<>();
    state.clients().diff(clientsById, (id, _, _) -> changed.add(id));
    clientsById = state.clients();
    check(changed);
  }

  /** Starts or releases the resolvers of these paths. */
  public void recheck(Predicate<String> paths) {
    check(
        clientsById.entrySet().stream()
            .filter(e -> paths.test(e.getValue().netns()))
            .map(Map.Entry::getKey)
            .toList());
  }

  public boolean needsPolling() {
    return !unlocated.isEmpty()
        || !unwatched.isEmpty()
        || !failures.isEmpty()
        || !heldGuards.isEmpty()
        || !awaitingLinks.isEmpty();
  }

  /** Retries failures, and checks the paths that cause no notification. */
  public void poll() {
    List<String> ids = new ArrayList<>(unlocated.keySet());
    unwatched.stream().limit(RECHECK_BATCH).forEach(ids::add);
    check(ids);
    List.copyOf(failures.keySet()).forEach(this::update);
    List.copyOf(heldGuards).forEach(this::update);
    List.copyOf(awaitingLinks).forEach(this::update);
  }

  private void check(List<String> ids) {
    Set<Inode> changed = new LinkedHashSet<>();
    ids.forEach(id -> locate(id, changed));
    changed.forEach(this::update);
  }

  private void locate(String id, Set<Inode> changed) {
    Client client = clientsById.get(id);
    // Docker's sandbox path is an ordinary file until the namespace is mounted on it.
    Inode now =
        client == null
            ? null
            : Inode.of(client.netns()).filter(inode -> inode.device() == nsfsDevice).orElse(null);
    Inode before = located.remove(id);
    Long since = unlocated.remove(id);
    boolean logged = overdue.remove(id) != null;
    unwatched.remove(id);
    if (before != null && !before.equals(now)) {
      clientsIn(before).remove(id);
      changed.add(before);
    }
    if (client == null) {
      return;
    }
    if (now == null) {
      unlocated.put(id, since == null ? System.nanoTime() : since);
      if (client.dns() && since != null && System.nanoTime() - since > LOCATE_TIMEOUT.toNanos()) {
        String cause =
            client.netns()
                + " is not a network namespace for the agent; check that it sees the runtime's mounts";
        overdue.put(id, cause);
        if (!logged) {
          LOG.warn("event=dns-unavailable netns=\"{}\" cause=\"{}\"", client.netns(), cause);
        }
      }
      return;
    }
    located.put(id, now);
    if (client.dns() && !watch.test(client.netns())) {
      unwatched.add(id);
    }
    if (!client.equals(clientsIn(now).put(id, client))) {
      changed.add(now);
    }
  }

  private Map<String, Client> clientsIn(Inode inode) {
    return wanted.computeIfAbsent(inode, _ -> new TreeMap<>());
  }

  private void update(Inode inode) {
    List<Client> claimed = List.copyOf(clientsIn(inode).values());
    wanted.remove(inode, Map.of());
    String lastCause = failures.remove(inode);
    awaitingLinks.remove(inode);
    try {
      serve(inode, claimed.stream().anyMatch(Client::dns) ? claimed : List.of());
    } catch (RuntimeException e) {
      stop(inode);
      if (claimed.isEmpty()) {
        LOG.warn("event=dns-guard-not-removed cause=\"{}\"", e.getMessage());
        return;
      }
      failures.put(inode, String.valueOf(e.getMessage()));
    }
    String cause = failures.get(inode);
    if (cause != null && !cause.equals(lastCause)) {
      LOG.warn(
          "event=dns-unavailable netns=\"{}\" cause=\"{}\"", claimed.getFirst().netns(), cause);
    }
  }

  /** Checks this path now, and returns whether a resolver runs in its namespace. */
  public boolean serves(String netns) {
    scopes.expireServers();
    Inode inode = Inode.of(netns).orElse(null);
    if (inode != null && failures.containsKey(inode)) {
      update(inode);
    } else if (!running.containsKey(inode)) {
      recheck(netns::equals);
    }
    return running.containsKey(inode);
  }

  private void serve(Inode inode, List<Client> claimed) {
    Running old = running.get(inode);
    boolean mayBeStale = heldGuards.remove(inode) || old == null;
    List<Client> clients =
        claimed.stream()
            .filter(
                c -> c.docker() || (old != null && old.clients().contains(c)) || isInside(c, inode))
            .toList();
    if (clients.stream().noneMatch(Client::dns)) {
      if (old != null && old.engine() == Resolver.Engine.GUARDED) {
        old.resolver().liftGuard();
      }
      stop(inode);
      return;
    }
    Resolver.Engine engine = Resolver.Engine.ABSENT;
    if (clients.stream().anyMatch(Client::docker)) {
      engine =
          Scopes.rulesOf(clients).limitsNames() ? Resolver.Engine.GUARDED : Resolver.Engine.OPEN;
    }
    if (engine == Resolver.Engine.OPEN
        && mayBeStale
        && loop.permits().restricts(clients.stream().map(Client::id).toList())) {
      engine = Resolver.Engine.GUARDED;
      heldGuards.add(inode);
    }
    Supplier<Scope> scope = scopes.of(clients);
    Resolver resolver;
    if (old != null && old.engine() == engine) {
      resolver = old.resolver();
      resolver.update(scope);
    } else {
      stop(inode);
      resolver = new Resolver(loop, stats, open(clients.getFirst(), inode), null, engine, scope);
      LOG.debug("event=dns-started netns=\"{}\"", clients.getFirst().netns());
    }
    Running started = new Running(resolver, engine, clients, scopes.resolvers(clients));
    running.put(inode, started);
    var _ = started.verifyClaims();
    try {
      intercept(inode, resolver, clients);
    } catch (RuntimeException e) { // 127.0.0.11 still works
      failures.put(
          inode,
          "cannot redirect queries for outside servers ("
              + e.getMessage()
              + "); load the modules nft_redir and nft_fib_inet");
    }
  }

  private void intercept(Inode inode, Resolver resolver, List<Client> clients) {
    List<InetAddress> replaced = scopes.resolvers(clients);
    if (!Scopes.rulesOf(clients).limitsNames()) {
      if (replaced.isEmpty()) {
        resolver.stopIntercepting();
      } else {
        resolver.intercept(new Interception.Plan(EgressRules.NONE, List.of(), List.of(), replaced));
      }
      return;
    }
    List<LinkState> links = resolver.links();
    // Docker adds its interfaces, named ethN by default, just before the process starts.
    Set<String> uplinks = new TreeSet<>(Set.of("eth", DeviceNames.INNER_GATEWAY));
    links.stream()
        .filter(link -> clients.stream().anyMatch(c -> c.mac().equals(link.mac())))
        .forEach(link -> uplinks.add(link.name() + '\0'));
    if (!clients.stream()
        .allMatch(c -> links.stream().anyMatch(link -> c.mac().equals(link.mac())))) {
      awaitingLinks.add(inode);
    }
    resolver.intercept(
        new Interception.Plan(
            Scopes.rulesOf(clients), List.copyOf(uplinks), scopes.neighbours(clients), replaced));
  }

  /**
   * Follows the other drivers' networks: podman's resolvers, and containers, which are not outside.
   */
  public void updateNeighbours() {
    Map.copyOf(running)
        .forEach((inode, one) -> {
          if (!one.replaced().equals(scopes.resolvers(one.clients()))
              || (one.engine() == Resolver.Engine.GUARDED
                  && scopes.otherNetworks(one.clients()).findAny().isPresent())) {
            update(inode);
          }
        });
  }

  /** Verifies the earlier lookups of the containers that a domain rule selects. */
  public CompletableFuture<Void> verifyClaims() {
    return CompletableFuture.allOf(
        running.values().stream().map(Running::verifyClaims).toArray(CompletableFuture<?>[]::new));
  }

  /** Stops all resolvers, and leaves their guards in force. */
  public void close() {
    running.values().forEach(one -> one.resolver().leaveRedirect());
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  /** The socket that owns each resolver's redirect table. */
  public Map<Resolver, Integer> redirects() {
    Map<Resolver, Integer> sockets = new LinkedHashMap<>();
    for (Running one : running.values()) {
      one.resolver().redirectSocket().ifPresent(fd -> sockets.put(one.resolver(), fd));
    }
    return sockets;
  }

  public void drain() {
    running.values().forEach(one -> one.resolver().stopIntercepting());
    running.values().forEach(one -> one.resolver().drain());
  }

  /** The cause for each resolver that failed to start. */
  public List<String> failures() {
    return Stream.concat(failures.values().stream(), overdue.values().stream()).toList();
  }

  private void stop(Inode inode) {
    Running old = running.remove(inode);
    if (old != null) {
      retire.accept(old.resolver());
    }
  }

  /**
   * Detects a reused path by the absence of the endpoint's interface. Docker endpoints are exempt:
   * their paths are random, and their interfaces arrive after the resolver must be up.
   */
  private static boolean isInside(Client client, Inode inode) {
    try (NetworkNamespace namespace = open(client, inode);
        Kernel kernel = LinuxKernel.open(namespace)) {
      return kernel.links().stream().anyMatch(link -> client.mac().equals(link.mac()));
    }
  }

  private static NetworkNamespace open(Client client, Inode expected) {
    NetworkNamespace namespace = NetworkNamespace.open(Path.of(client.netns()));
    if (!Inode.of("/proc/self/fd/" + namespace.fd()).equals(Optional.of(expected))) {
      namespace.close();
      throw new IllegalStateException("the path now leads to another namespace");
    }
    return namespace;
  }
}
