package io.weft.overlay.registry.state;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.BlockPool;
import io.weft.overlay.ipam.TakenRanges;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.RegistryChange;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** All leases, indexed by block, holder and quarantine expiry so that no command scans them. */
public final class LeaseTable {
  /** Interns leases, so that a voter's two state machines, or simulated hosts, share them. */
  private static final Interner<Lease> LEASES = Interners.newWeakInterner();

  /** Sorts after every network ID, since IDs are ASCII. */
  private static final String AFTER_ALL_IDS = "\u007f";

  /** Orders leases by network, then block. */
  private record Key(String networkId, IpPrefix block) implements Comparable<Key> {
    /** A prefix that no block sorts before. */
    private static final IpPrefix FIRST = IpPrefix.parseSubnet("0.0.0.0/0");

    static Key of(Lease lease) {
      return new Key(lease.networkId(), lease.block());
    }

    static Key beginOf(String networkId) {
      return new Key(networkId, FIRST);
    }

    @Override
    public int compareTo(Key other) {
      int order = networkId.compareTo(other.networkId);
      return order != 0 ? order : block.compareTo(other.block);
    }
  }

  /** Orders leases by holder. */
  private record Held(NodeId holder, Key key) implements Comparable<Held> {
    @Override
    public int compareTo(Held other) {
      return holder.equals(other.holder)
          ? key.compareTo(other.key)
          : holder.compareTo(other.holder);
    }
  }

  private final TreeMap<Key, Lease> leases = new TreeMap<>();
  private final TreeMap<Held, Lease> byHolder = new TreeMap<>();
  private final TreeMap<String, TakenRanges> taken = new TreeMap<>();
  private final ExpiryQueue<Key> quarantined = new ExpiryQueue<>();

  /** Blocks whose lease changed since {@link #clearChanges}. */
  private final TreeSet<Key> changed = new TreeSet<>();

  public int size() {
    return leases.size();
  }

  /** All leases, by network ID and block. */
  public Collection<Lease> all() {
    return Collections.unmodifiableCollection(leases.values());
  }

  void clearChanges() {
    changed.clear();
  }

  List<RegistryChange> changes() {
    List<RegistryChange> changes = new ArrayList<>();
    for (Key key : changed) {
      Lease lease = leases.get(key);
      changes.add(
          lease == null
              ? new RegistryChange.LeaseGone(key.networkId(), key.block())
              : new RegistryChange.LeaseIs(lease));
    }
    return changes;
  }

  /** Adds or replaces a block's lease. */
  public void put(Lease given) {
    Lease lease = LEASES.intern(given);
    Key key = Key.of(lease);
    remove(key);
    changed.add(key);
    leases.put(key, lease);
    byHolder.put(new Held(lease.holder(), key), lease);
    taken.computeIfAbsent(lease.networkId(), n -> new TakenRanges()).take(lease.block());
    if (lease.state() != LeaseState.LEASED) {
      quarantined.add(key, lease.reusableAtMillis());
    }
  }

  /** Ends a lease without quarantine. */
  public void release(Lease lease) {
    remove(Key.of(lease));
  }

  private void remove(Key key) {
    Lease lease = leases.remove(key);
    if (lease == null) {
      return;
    }
    changed.add(key);
    quarantined.remove(key, lease.reusableAtMillis());
    byHolder.remove(new Held(lease.holder(), key));
    TakenRanges ranges = taken.get(key.networkId());
    if (ranges != null) {
      ranges.free(key.block());
      if (ranges.isEmpty()) {
        taken.remove(key.networkId());
      }
    }
  }

  /** Drops the leases whose quarantine has expired. */
  public void expireQuarantines(long nowMillis) {
    quarantined.removeExpired(nowMillis).forEach(this::remove);
  }

  /** The holder's leases in this state, in one network or, with null, in all. */
  public List<Lease> heldBy(NodeId holder, @Nullable String networkId, LeaseState state) {
    String first = networkId == null ? "" : networkId;
    String end = networkId == null ? AFTER_ALL_IDS : after(networkId);
    return inState(
        byHolder.subMap(new Held(holder, Key.beginOf(first)), new Held(holder, Key.beginOf(end))),
        state);
  }

  /** The network's leases in this state. */
  public List<Lease> of(String networkId, LeaseState state) {
    return inState(of(networkId), state);
  }

  /** The network's leases in any state, by block. */
  public SortedMap<?, Lease> of(String networkId) {
    return leases.subMap(Key.beginOf(networkId), Key.beginOf(after(networkId)));
  }

  /** Appending the lowest character gives an ID's immediate successor. */
  private static String after(String networkId) {
    return networkId + "\0";
  }

  private static List<Lease> inState(SortedMap<?, Lease> from, LeaseState state) {
    List<Lease> found = new ArrayList<>();
    for (Lease lease : from.values()) {
      if (lease.state() == state) {
        found.add(lease);
      }
    }
    return found;
  }

  /** The lease whose block holds this address, in any state. */
  public Optional<Lease> at(String networkId, IpAddress address) {
    // A network's blocks are disjoint: only the last that begins at or below can hold the address.
    Map.Entry<Key, Lease> below =
        leases.floorEntry(new Key(networkId, IpPrefix.subnet(address, address.bits())));
    return below != null
            && below.getKey().networkId().equals(networkId)
            && below.getKey().block().contains(address)
        ? Optional.of(below.getValue())
        : Optional.empty();
  }

  /** The leases that share an address with this range, in any state. */
  public List<Lease> overlapping(String networkId, IpPrefix range) {
    Key from = new Key(networkId, at(networkId, range.base()).map(Lease::block).orElse(range));
    Key to = new Key(networkId, new IpPrefix(range.last(), range.ip().bits()));
    return List.copyOf(leases.subMap(from, true, to, true).values());
  }

  /** The subnet's lowest free block outside the ranges to avoid. */
  public Optional<IpPrefix> lowestFree(
      String networkId, IpPrefix subnet, int blockLength, List<IpPrefix> avoid) {
    TakenRanges avoided = new TakenRanges();
    avoid.forEach(avoided::take);
    return BlockPool.lowestFree(
        subnet, blockLength, List.of(taken.getOrDefault(networkId, new TakenRanges()), avoided));
  }
}
