package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.request.Reply;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Releases the reserved addresses that this host leases but no local endpoint uses
 * (design/registry.md). It does so immediately after a detach, and soon after a crash or a refused
 * request.
 */
public final class ReservedAddresses {
  /** The retry delay after failing to return an address to the registry. */
  public static final long RETRY_MILLIS = 2_000;

  /** The delay before the next check when no address is left to return. */
  public static final long LOOK_MILLIS = 30_000;

  /** The longest that a detach waits for its address to be returned. */
  static final long TIMEOUT_MILLIS = 3_000;

  /**
   * How long a postponed release waits: long enough for a host to shut down after its container
   * engine.
   */
  public static final long KEEP_MILLIS = 120_000;

  private record Address(String networkId, IpAddress ip) implements Comparable<Address> {
    @Override
    public int compareTo(Address other) {
      int byNetwork = networkId.compareTo(other.networkId);
      return byNetwork != 0 ? byNetwork : ip.compareTo(other.ip);
    }
  }

  /** A caller that waits until an endpoint's address is free for others. */
  private record Waiting(LocalEndpoint endpoint, Reply<LocalEndpoint> reply, long deadlineNanos) {}

  private final EndpointHost host;
  private final RangeReturns returns;
  private final TreeMap<Address, Long> keptUntilNanos = new TreeMap<>();
  private final Supplier<List<EndpointRecord>> inUse;

  /** The addresses wanted by pending requests, by request ID and address. */
  private final TreeMap<String, Address> ordered = new TreeMap<>();

  private final List<Waiting> waiting = new ArrayList<>();
  private boolean asked;
  private long lookNanos = Long.MIN_VALUE;

  /** The recovery epoch at the last check. */
  private long recoveryEpoch;

  /**
   * Starts with no reserved address checked.
   *
   * @param inUse endpoints whose addresses are in use, or may be
   */
  ReservedAddresses(EndpointHost host, RangeReturns returns, Supplier<List<EndpointRecord>> inUse) {
    this.host = host;
    this.returns = returns;
    this.inUse = inUse;
  }

  /** Whether the address is leased here and no release of it can still commit (INV-IPAM-1). */
  boolean isHeld(Network network, IpAddress ip) {
    RegistryView view = host.registry();
    // A lease from before a recovery may have moved to another host since the backup.
    return view.leaseAt(network.id(), ip)
            .filter(l -> l.fence() >= view.recoveryEpoch() || !view.isRecovering())
            .isPresent()
        && returns.usable(network).stream().anyMatch(range -> range.contains(ip));
  }

  boolean includes(EndpointRecord endpoint) {
    return host.registry()
        .networkById(endpoint.networkId())
        .filter(network -> endpoint.ips().stream().map(IpAddress::of).anyMatch(network::reserves))
        .isPresent();
  }

  /** Postpones the release of this endpoint's address. */
  void keep(EndpointRecord endpoint) {
    for (InetAddress ip : endpoint.ips()) {
      keptUntilNanos.put(
          new Address(endpoint.networkId(), IpAddress.of(ip)), host.inMillis(KEEP_MILLIS));
    }
  }

  /** Wraps a request's reply, and keeps the address leased until the request completes. */
  Reply<LocalEndpoint> during(
      String id, Network network, IpAddress ip, Reply<LocalEndpoint> reply) {
    Address address = new Address(network.id(), ip);
    String key = id + " " + ip;
    ordered.put(key, address);
    keptUntilNanos.remove(address);
    return Reply.of(
        endpoint -> {
          ordered.remove(key);
          reply.done(endpoint);
        },
        refusal -> {
          ordered.remove(key);
          look();
          reply.refused(refusal);
        });
  }

  /**
   * Wraps a detach's reply to wait until its reserved address, if any, is available to other hosts.
   */
  Reply<LocalEndpoint> untilGivenBack(Reply<LocalEndpoint> reply) {
    return Reply.of(
        endpoint -> {
          look();
          if (holds(endpoint) && host.hasQuorum()) {
            waiting.add(new Waiting(endpoint, reply, host.inMillis(TIMEOUT_MILLIS)));
          } else {
            reply.done(endpoint);
          }
        },
        reply::refused);
  }

  /** Whether a reserved address of a former endpoint is still leased to this host. */
  private boolean holds(LocalEndpoint endpoint) {
    RegistryView view = host.registry();
    Network network = view.networkById(endpoint.record().networkId()).orElse(null);
    if (network == null) {
      return false;
    }
    for (InetAddress address : endpoint.record().ips()) {
      IpAddress ip = IpAddress.of(address);
      if (network.reserves(ip)
          && !keptUntilNanos.containsKey(new Address(network.id(), ip))
          && view.leaseAt(network.id(), ip)
              .filter(l -> l.state() == LeaseState.LEASED && l.holder().equals(host.self()))
              .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Schedules a check, because an address may have become unused. */
  void look() {
    lookNanos = host.now();
  }

  /** Whether no reserved address is left to release. */
  boolean isClear() {
    return leftOver() == null;
  }

  void runDue() {
    answer();
    if (host.registry().recoveryEpoch() > recoveryEpoch) {
      recoveryEpoch = host.registry().recoveryEpoch(); // it may list addresses released since
      look();
    }
    if (asked || lookNanos > host.now()) {
      return;
    }
    lookNanos = host.inMillis(LOOK_MILLIS);
    keptUntilNanos.values().removeIf(until -> until <= host.now());
    if (isClear()) {
      return;
    }
    if (host.unsaved() != null) {
      lookIn(RETRY_MILLIS);
      return;
    }
    asked = true;
    // An unconfirmed release makes the address unusable, so none begins without a quorum.
    host.submit(new ClusterCommands.Barrier(), Reply.of(_ -> release(), _ -> lookIn(RETRY_MILLIS)));
  }

  boolean isDirty() {
    return !waiting.isEmpty() || host.registry().recoveryEpoch() > recoveryEpoch;
  }

  private void release() {
    Lease left = leftOver();
    if (left == null) {
      lookIn(LOOK_MILLIS);
    } else {
      returns.begin(
          host.registry().networkById(left.networkId()).orElseThrow(),
          left.block(),
          Reply.of(_ -> lookIn(0), _ -> lookIn(RETRY_MILLIS)));
    }
  }

  private void lookIn(long millis) {
    asked = false;
    lookNanos = host.inMillis(millis);
  }

  private void answer() {
    for (Waiting one : List.copyOf(waiting)) {
      if (one.deadlineNanos() <= host.now() || !holds(one.endpoint())) {
        waiting.remove(one);
        one.reply().done(one.endpoint());
      }
    }
  }

  private @Nullable Lease leftOver() {
    if (host.registry().networks().stream().noneMatch(Network::hasReserved)) {
      return null;
    }
    TreeSet<Address> used = new TreeSet<>(ordered.values());
    used.addAll(keptUntilNanos.keySet());
    for (EndpointRecord endpoint : inUse.get()) {
      endpoint.ips().forEach(ip -> used.add(new Address(endpoint.networkId(), IpAddress.of(ip))));
    }
    for (Network network : host.registry().networks()) {
      if (!network.hasReserved()) {
        continue;
      }
      for (Lease lease : host.registry().leasesOf(network.id(), host.self())) {
        if (network.reserves(lease.block())
            && !used.contains(new Address(network.id(), lease.block().base()))) {
          return lease;
        }
      }
    }
    return null;
  }

  long nextDeadlineNanos() {
    long next = asked ? Long.MAX_VALUE : lookNanos;
    for (Waiting one : waiting) {
      next = Math.min(next, one.deadlineNanos());
    }
    return next;
  }
}
