package io.weft.identity.serve;

import io.netty.channel.EventLoop;
import io.weft.identity.core.Grants;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.registry.Blob;
import io.weft.vxlan.kernel.Kernel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link Listener} in the namespace of each endpoint, on the event loop.
 *
 * <p>An endpoint's path is only a claim. The listener starts as soon as the path leads to a
 * namespace, because a client that is refused backs off for a second. It offers the endpoint's
 * SVIDs only after {@link Attestation}, which is repeated whenever they change.
 */
final class ListenerSet {
  static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.11"), 7943);

  private static final long FIRST_RETRY_MILLIS = 4;
  private static final long POLL_MILLIS = 1_000;

  /** A retry waits for this fraction of the time that has passed. */
  private static final int RETRY_DIVISOR = 100;

  private static final Offer NO_IDENTITY =
      new Offer.Refused(
          Status.PERMISSION_DENIED,
          "this namespace has no endpoint on a network with identities; see 'weft identity ls'");

  private final EventLoop loop;
  private final Limits limits;
  private final Semaphore connections;
  private final Inode host = Inode.of(Kernel.OWN_NAMESPACE).orElseThrow();
  private final Map<String, Claim> claims = new HashMap<>();
  private final Map<Inode, Site> sites = new ConcurrentHashMap<>();
  private final Set<Inode> changed = new HashSet<>();
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();

  private record Site(Listener listener, Semaphore relays, SortedMap<String, Claim> claims) {}

  /** The part of the grants that concerns one endpoint. */
  private record Share(
      Grants.Endpoint endpoint, String domain, List<Blob> roots, Map<String, Grants.Svid> svids) {}

  private static final class Claim {
    final String id;
    Share share;
    long sinceMillis = nowMillis();
    boolean attested;
    @Nullable Inode site;
    @Nullable Future<?> timer;

    Claim(String id, Share share) {
      this.id = id;
      this.share = share;
    }
  }

  ListenerSet(EventLoop loop, Limits limits) {
    this.loop = loop;
    this.limits = limits;
    connections = new Semaphore(limits.connectionsPerHost());
  }

  void apply(Grants grants) {
    for (Claim claim : List.copyOf(claims.values())) {
      Grants.Endpoint next = grants.endpoints().get(claim.id);
      if (next == null || !next.netns().equals(claim.share.endpoint().netns())) {
        claims.remove(claim.id);
        failures.remove(claim.id);
        setTimer(claim, null);
        leave(claim);
      }
    }
    grants.endpoints().forEach((id, endpoint) -> put(id, endpoint, grants));
    publish();
  }

  private void put(String id, Grants.Endpoint endpoint, Grants grants) {
    Map<String, Grants.Svid> svids = new HashMap<>();
    for (String name : endpoint.identities()) {
      Grants.Svid svid = grants.svids().get(name);
      if (svid != null) {
        svids.put(name, svid);
      }
    }
    Share share = new Share(endpoint, grants.trustDomain(), grants.roots(), svids);
    Claim known = claims.get(id);
    if (!endpoint.netns().isEmpty() && (known == null || !known.share.equals(share))) {
      Claim claim = claims.computeIfAbsent(id, _ -> new Claim(id, share));
      claim.share = share;
      revoke(claim);
      check(claim);
    }
  }

  private void check(Claim claim) {
    String path = claim.share.endpoint().netns();
    // Docker's path is an ordinary file until the namespace is mounted on it.
    Inode inode = Inode.of(path).filter(found -> found.device() == host.device()).orElse(null);
    if (claim.site != null && !claim.site.equals(inode)) {
      leave(claim);
    }
    String cause = "it lacks the endpoint's interface; connect the container again";
    if (inode == null || inode.equals(host)) {
      cause = "it is not a container's namespace; check that the agent sees the runtime's mounts";
    } else if (!claim.attested) {
      try {
        enter(claim, inode);
      } catch (RuntimeException e) {
        cause = String.valueOf(e.getMessage());
      }
    }
    long now = nowMillis();
    long age = now - claim.sinceMillis;
    if (claim.attested || claim.share.svids().isEmpty()) {
      failures.remove(claim.id);
    } else if (age >= limits.graceMillis()) {
      failures.put(claim.id, "no Workload API in " + path + ": " + cause);
    }
    long delay =
        claim.attested
            ? POLL_MILLIS - Math.floorMod(now, POLL_MILLIS) // all in one wakeup
            : Math.clamp(age / RETRY_DIVISOR, FIRST_RETRY_MILLIS, POLL_MILLIS);
    Runnable again =
        () -> {
          check(claim);
          publish();
        };
    setTimer(claim, loop.schedule(again, delay, TimeUnit.MILLISECONDS));
  }

  private void enter(Claim claim, Inode inode) {
    Grants.Endpoint endpoint = claim.share.endpoint();
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(endpoint.netns()))) {
      if (!Inode.of("/proc/self/fd/" + namespace.fd()).equals(Optional.of(inode))) {
        return; // the path has just changed
      }
      Site site = sites.computeIfAbsent(inode, _ -> listen(namespace));
      site.claims().put(claim.id, claim);
      claim.site = inode;
      changed.add(inode);
      claim.attested = Attestation.holds(namespace, claim.id, endpoint.mac());
    }
  }

  private Site listen(NetworkNamespace namespace) {
    var socket = namespace.visit(() -> Listener.bind(ADDRESS));
    return new Site(
        new Listener(loop, socket, limits, connections),
        new Semaphore(limits.connectionsPerNamespace()),
        new TreeMap<>());
  }

  private void revoke(Claim claim) {
    if (claim.attested) {
      claim.attested = false;
      claim.sinceMillis = nowMillis();
    }
    if (claim.site != null) {
      changed.add(claim.site);
    }
  }

  private void leave(Claim claim) {
    revoke(claim);
    Site site = claim.site == null ? null : sites.get(claim.site);
    if (site != null) {
      site.claims().remove(claim.id);
    }
    claim.site = null;
  }

  private void publish() {
    for (Inode inode : changed) {
      Site site = Objects.requireNonNull(sites.get(inode));
      site.listener().offer(offer(site));
      if (site.claims().isEmpty()) {
        sites.remove(inode);
        site.listener().close();
      }
    }
    changed.clear();
  }

  /** Endpoints that share a namespace share their identities. */
  private static Offer offer(Site site) {
    List<Share> shares =
        site.claims().values().stream().filter(c -> c.attested).map(c -> c.share).toList();
    if (shares.isEmpty()) {
      return NO_IDENTITY;
    }
    Share first = shares.getFirst();
    SortedMap<String, Grants.Svid> svids = new TreeMap<>();
    shares.forEach(share -> svids.putAll(share.svids()));
    if (!svids.isEmpty()) {
      return Offer.of(first.domain(), first.roots(), svids);
    }
    return shares.stream()
        .map(Share::endpoint)
        .filter(Grants.Endpoint::pending)
        .findFirst()
        .map(pending -> new Offer.Refused(Status.UNAVAILABLE, pending.reason()))
        .orElseGet(() -> new Offer.Refused(Status.PERMISSION_DENIED, first.endpoint().reason()));
  }

  private static void setTimer(Claim claim, @Nullable Future<?> next) {
    if (claim.timer != null) {
      claim.timer.cancel(false);
    }
    claim.timer = next;
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * What bounds a namespace's clients on the Unix socket; null if it has no listener. Thread-safe.
   */
  @Nullable Semaphore relayPermits(NetworkNamespace namespace) {
    return Inode.of("/proc/self/fd/" + namespace.fd())
        .map(sites::get)
        .map(Site::relays)
        .orElse(null);
  }

  /** Reports each cause with its remedy. Any thread may call this. */
  void failures(Consumer<String> report) {
    failures.values().forEach(report);
    if (connections.availablePermits() == 0) {
      report.accept("the Workload API has no connections left; use one per container");
    }
  }
}
