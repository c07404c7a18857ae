package io.weft.overlay.agent.state;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The peers' host records, with the indexes that spare controllers a pass over all of them. */
public final class HostIndex {
  private record Subset(Predicate<HostRecord> filter, SortedMap<NodeId, HostRecord> hosts) {}

  private final Map<InetAddress, List<NodeId>> byVtep = new LinkedHashMap<>();
  private final Set<InetAddress> shared = new TreeSet<>(AddressOrder.BY_OCTETS);
  private final List<Subset> subsets = new ArrayList<>();
  private PersistentMap<NodeId, HostRecord> all = PersistentMap.empty();

  HostIndex() {}

  PersistentMap<NodeId, HostRecord> all() {
    return all;
  }

  /** Sets a peer's record, or removes it if null. */
  void put(NodeId id, @Nullable HostRecord host) {
    HostRecord old = all.get(id);
    if (Objects.equals(old, host)) {
      return;
    }
    all = all.with(id, host);
    if (old != null) {
      setPeers(old.vtep(), at(old.vtep()).stream().filter(other -> !other.equals(id)));
    }
    if (host != null) {
      setPeers(host.vtep(), Stream.concat(at(host.vtep()).stream(), Stream.of(id)));
    }
    for (Subset subset : subsets) {
      subset
          .hosts()
          .compute(id, (_, _) -> host != null && subset.filter().test(host) ? host : null);
    }
  }

  private void setPeers(InetAddress vtep, Stream<NodeId> peers) {
    List<NodeId> sorted = List.of(peers.sorted().toArray(NodeId[]::new));
    byVtep.compute(vtep, (_, _) -> sorted.isEmpty() ? null : sorted);
    if (sorted.size() > 1) {
      shared.add(vtep);
    } else {
      shared.remove(vtep);
    }
  }

  /** The peers that advertise this tunnel address, sorted by ID. */
  public List<NodeId> at(InetAddress vtep) {
    return byVtep.getOrDefault(vtep, List.of());
  }

  /** The tunnel addresses that several peers advertise. */
  public Set<InetAddress> sharedAddresses() {
    return Collections.unmodifiableSet(shared);
  }

  /** Creates a permanent, live view of the matching records. The filter must be a pure function. */
  public SortedMap<NodeId, HostRecord> subset(Predicate<HostRecord> filter) {
    SortedMap<NodeId, HostRecord> hosts = new TreeMap<>(all);
    hosts.values().removeIf(filter.negate());
    subsets.add(new Subset(filter, hosts));
    return Collections.unmodifiableSortedMap(hosts);
  }
}
