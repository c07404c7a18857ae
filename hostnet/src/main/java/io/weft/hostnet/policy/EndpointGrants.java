package io.weft.hostnet.policy;

import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One endpoint's grants and their set elements. {@link DomainGrants} guards it with its lock. */
final class EndpointGrants {
  /** Eviction starts above this size. */
  private static final int HIGH_WATER = DomainGrants.MAX_PER_ENDPOINT / 2;

  private static final int LOW_WATER = HIGH_WATER * 3 / 4;

  /**
   * The number of most recent grants that are never evicted, since their clients may be about to
   * connect.
   */
  private static final int RECENT = 256;

  /** The limit on dormant grants, which leaves room for the answers that a rule allows. */
  private static final int MAX_DORMANT = DomainGrants.MAX_PER_ENDPOINT * 3 / 4;

  private static final int NAME_SHARE = 64;
  private static final int PATTERN_SHARE = 256;

  /** Added to each expiry, so that few repeated lookups write to the kernel. */
  private static final long SLACK_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** {@code pattern} is empty while the grant is dormant. */
  private record Lease(long expiry, String pattern, List<SetElement> elements) {}

  private final String id;
  private final SetContents contents;

  /** The grants, least recently answered first. */
  private final SequencedMap<DnsGrant, Lease> leases = new LinkedHashMap<>();

  private final Set<DnsGrant> uncommitted = new HashSet<>();

  /**
   * The grants that the last sweep removed. The next sweep restores any that a connection has used
   * since.
   */
  private final List<DnsGrant> removed = new ArrayList<>();

  private Allowlist allowlist = Allowlist.NONE;
  private List<String> devices = List.of();
  private boolean restricted;
  private int sweepAbove = HIGH_WATER;

  /**
   * The start time of a scan that has not freed space. It keeps lookups from forcing a scan each.
   */
  private @Nullable Long scannedFull;

  EndpointGrants(String id, SetContents contents) {
    this.id = id;
    this.contents = contents;
  }

  /** Whether the endpoint is under domain rules. If it is not, all its grants are dormant. */
  boolean isRestricted() {
    return restricted;
  }

  void setRestricted(boolean next) {
    if (next && !restricted) {
      contents.add(GrantRecords.owner(id));
    } else if (restricted && !next) {
      contents.remove(GrantRecords.owner(id));
    }
    restricted = next;
  }

  /**
   * Applies a new allowlist and devices. With {@link Allowlist#NONE}, grants are kept but permit
   * nothing.
   */
  void update(Allowlist next, List<String> nextDevices) {
    boolean changed = !next.equals(allowlist) || !nextDevices.equals(devices);
    allowlist = next;
    devices = nextDevices;
    if (changed) {
      new LinkedHashMap<>(leases).forEach((grant, lease) -> put(grant, lease.expiry()));
    }
  }

  void restore(Map<DnsGrant, Long> expiries) {
    expiries.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEach(e -> put(e.getKey(), e.getValue()));
  }

  boolean allows(String name) {
    return !allowlist.matching(name).isEmpty();
  }

  boolean hasRules() {
    return !allowlist.equals(Allowlist.NONE);
  }

  boolean opens(DnsGrant grant) {
    Lease lease = leases.get(grant);
    return lease != null
        ? !lease.pattern().isEmpty()
        : restricted && !allowlist.opening(grant.name(), grant.address()).isEmpty();
  }

  /** The grants, least recently answered first. */
  Stream<DnsGrant> stream() {
    return leases.keySet().stream();
  }

  /** Adds or extends the grant for an answer that the client already has. */
  void remember(DnsGrant grant, long until, boolean hostIsFull) {
    if (size() >= (hostIsFull ? NAME_SHARE : MAX_DORMANT)
        && !leases.containsKey(grant)
        && !opens(grant)) {
      Optional<DnsGrant> oldestDormant = stream().filter(old -> !opens(old)).findFirst();
      oldestDormant.ifPresent(this::remove);
    }
    extend(grant, until);
  }

  boolean hasExpired(long now) {
    return leases.values().stream().anyMatch(lease -> lease.expiry() - now < 0);
  }

  /** Marks a grant as just answered, and returns whether the kernel needs no change for it. */
  boolean touch(DnsGrant grant, long until) {
    Lease lease = leases.get(grant);
    if (lease == null) {
      return false;
    }
    leases.putLast(grant, lease);
    return lease.expiry() - until >= 0 && !uncommitted.contains(grant);
  }

  /** Adds or extends a grant, and returns false if there is no room. */
  boolean extend(DnsGrant grant, long until) {
    Lease lease = leases.get(grant);
    if (lease == null && isFull()) {
      return false;
    }
    if (lease == null || lease.expiry() - until < 0) {
      put(grant, until + SLACK_NANOS);
    }
    return true;
  }

  private void put(DnsGrant grant, long expiry) {
    List<Allowlist.Entry> entries = allowlist.opening(grant.name(), grant.address());

    List<SetElement> elements = new ArrayList<>();
    GrantRecords.encode(id, grant, expiry, entries.isEmpty(), elements::add);
    for (Allowlist.Entry entry : entries) {
      String set = SetNames.family(entry.set(), grant.address() instanceof Inet6Address);
      devices.forEach(device ->
          elements.add(
              SetElement.of(set, SetElement.device(device), grant.address().getAddress())));
    }
    elements.forEach(contents::add);
    String pattern = entries.isEmpty() ? "" : entries.getFirst().domain().pattern();
    release(leases.put(grant, new Lease(expiry, pattern, elements)));
    uncommitted.add(grant);
  }

  private void remove(DnsGrant grant) {
    release(leases.remove(grant));
    uncommitted.remove(grant);
  }

  private void release(@Nullable Lease lease) {
    if (lease != null) {
      lease.elements().forEach(contents::remove);
    }
  }

  void committed() {
    uncommitted.clear();
  }

  /** Renews the grants in use, removes the expired ones, and evicts down to the low-water mark. */
  void sweep(long now, Predicate<InetAddress> used, Predicate<InetAddress> open) {
    long until = now + DomainGrants.GRACE.toNanos();
    List<DnsGrant> raced = removed.stream().filter(grant -> open.test(grant.address())).toList();
    removed.clear();
    new LinkedHashMap<>(leases)
        .forEach((grant, lease) -> {
          if (used.test(grant.address())) {
            extend(grant, until);
          } else if (lease.expiry() - now < 0) {
            retire(grant);
          }
        });
    if (size() > HIGH_WATER) {
      // A grant that must stay is not made up for with those of other names.
      evictionOrder()
          .limit(size() - LOW_WATER)
          .filter(grant -> !open.test(grant.address()))
          .forEach(this::retire);
    }
    raced.forEach(grant -> extend(grant, until));
    sweepAbove = Math.clamp((long) size() + RECENT, HIGH_WATER, DomainGrants.MAX_PER_ENDPOINT - 1);
    if (!isFull()) {
      scannedFull = null;
    }
  }

  private void retire(DnsGrant grant) {
    remove(grant);
    removed.add(grant);
  }

  /** Oldest first within each of: a name's surplus, a wildcard's surplus, and the rest. */
  private Stream<DnsGrant> evictionOrder() {
    Map<String, Integer> perName = new HashMap<>();
    Map<String, Integer> perPattern = new HashMap<>();
    List<DnsGrant> nameSurplus = new ArrayList<>();
    List<DnsGrant> patternSurplus = new ArrayList<>();
    List<DnsGrant> rest = new ArrayList<>();
    for (var entry : leases.reversed().entrySet().stream().skip(RECENT).toList()) {
      if (perName.merge(entry.getKey().name(), 1, Integer::sum) > NAME_SHARE) {
        nameSurplus.add(entry.getKey());
      } else if (perPattern.merge(entry.getValue().pattern(), 1, Integer::sum) > PATTERN_SHARE) {
        patternSurplus.add(entry.getKey());
      } else {
        rest.add(entry.getKey());
      }
    }
    return Stream.of(nameSurplus, patternSurplus, rest).flatMap(tier -> tier.reversed().stream());
  }

  boolean needsSweep(long now) {
    boolean paused = scannedFull != null && now - scannedFull < TimeUnit.SECONDS.toNanos(1);
    return (size() > sweepAbove && !paused) || !removed.isEmpty();
  }

  /** Returns the destinations whose connections the next sweep must know. */
  Stream<InetAddress> beginScan(long now) {
    if (isFull()) {
      scannedFull = now;
    }
    return Stream.concat(leases.keySet().stream(), removed.stream()).map(DnsGrant::address);
  }

  int size() {
    return leases.size();
  }

  private boolean isFull() {
    return size() >= DomainGrants.MAX_PER_ENDPOINT;
  }

  void discard() {
    leases.values().forEach(this::release);
    setRestricted(false);
  }
}
