package io.weft.overlay.arbiter;

import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The membership that the nodes agree on through the API server. Every change is a
 * compare-and-swap.
 *
 * @param cluster empty until the first host is admitted
 * @param outside the hosts that have no Node
 * @param lost the hosts that must never start a pod again, oldest first
 * @param retired the clusters that lost every host, oldest first
 * @param lastAdmitted a Node's UID. Writing it defeats a writer that saw that Node missing
 */
public record Roster(
    String cluster,
    SortedMap<NodeId, Entry> hosts,
    SortedSet<NodeId> outside,
    List<NodeId> lost,
    List<String> retired,
    Epoch epoch,
    String lastAdmitted) {
  public static final Roster EMPTY =
      new Roster("", new TreeMap<>(), new TreeSet<>(), List.of(), List.of(), Epoch.INITIAL, "");

  static final int KEPT_LOST = 256;
  private static final int KEPT_RETIRED = 16;

  public enum Status {
    /** Has never started a pod, and may have no identity yet. */
    JOINING,
    MEMBER,
    /** May use blocks that the recovered registry does not list. */
    BEHIND,
    /** Behind, and cut off until the new CA certifies it. */
    UNCERTIFIED;

    boolean isCertified() {
      return this == MEMBER || this == BEHIND;
    }

    boolean isBehind() {
      return this == BEHIND || this == UNCERTIFIED;
    }
  }

  public record Entry(String node, Status status) {}

  /**
   * The authoritative recovery epoch.
   *
   * @param ca its CA's fingerprint
   * @param reserved the highest recovery epoch that any host was allowed to begin
   */
  public record Epoch(long number, String ca, long reserved, @Nullable Bid bid) {
    static final Epoch INITIAL = new Epoch(0, "", 0, null);

    Epoch withBid(@Nullable Bid next) {
      return new Epoch(number, ca, reserved, next);
    }
  }

  /** An offer to recover the registry. One that has won lasts until its host ends it or is lost. */
  public record Bid(NodeId host, boolean caKey, long index, boolean won) {
    boolean beats(Bid other) {
      return !other.won && (caKey == other.caKey ? index > other.index : caKey);
    }
  }

  /** An entry overrides the lists. */
  public Roster {
    hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
    lost = lost.stream().filter(Predicate.not(hosts.keySet()::contains)).toList();
    outside = new TreeSet<>(outside);
    outside.removeAll(hosts.keySet());
    outside.removeAll(lost);
    outside = Collections.unmodifiableSortedSet(outside);
    retired = List.copyOf(retired);
    Bid bid = epoch.bid();
    if (bid != null && !hosts.containsKey(bid.host())) {
      epoch = epoch.withBid(null);
    }
  }

  /** Whether a host must discard its identity. */
  public boolean excludes(NodeId host, String itsCluster) {
    return lost.contains(host) || retired.contains(itsCluster);
  }

  public boolean hasMembers() {
    return !select(status -> status != Status.JOINING).isEmpty();
  }

  public List<NodeId> select(Predicate<Status> wanted) {
    return hosts.entrySet().stream()
        .filter(e -> wanted.test(e.getValue().status()))
        .map(Map.Entry::getKey)
        .toList();
  }

  @Nullable Status status(NodeId host) {
    Entry entry = hosts.get(host);
    return entry == null ? null : entry.status();
  }

  /** Lists a host under its Node, replacing any other host of that Node. */
  Roster with(NodeId host, String node, Status status) {
    SortedMap<NodeId, Entry> next = new TreeMap<>(hosts);
    next.put(host, new Entry(node, status));
    return withHosts(next)
        .losing(
            hosts.entrySet().stream()
                .filter(e -> e.getValue().node().equals(node) && !e.getKey().equals(host))
                .map(Map.Entry::getKey)
                .toList());
  }

  /**
   * Marks hosts as lost. Losing the last member retires the cluster, unless it lives on outside
   * Kubernetes.
   */
  Roster losing(List<NodeId> gone) {
    SortedMap<NodeId, Entry> left = new TreeMap<>(hosts);
    left.keySet().removeAll(gone);
    Roster next =
        withHosts(left).withLost(Stream.concat(lost.stream(), gone.stream()).distinct().toList());
    if (cluster.isEmpty() || !hasMembers() || next.hasMembers() || !next.outside.isEmpty()) {
      return next;
    }
    List<String> ended =
        Stream.concat(retired.stream(), Stream.of(cluster))
            .skip(Math.max(0, retired.size() + 1 - KEPT_RETIRED))
            .toList();
    return new Roster("", left, next.outside, next.lost, ended, Epoch.INITIAL, "");
  }

  /** Forgets what was recorded about any other cluster. */
  Roster of(String name) {
    if (cluster.isEmpty() || cluster.equals(name)) {
      return new Roster(name, hosts, outside, lost, retired, epoch, lastAdmitted);
    }
    SortedMap<NodeId, Entry> joining = new TreeMap<>(hosts);
    joining.values().removeIf(entry -> entry.status() != Status.JOINING);
    return new Roster(name, joining, new TreeSet<>(), lost, retired, Epoch.INITIAL, "");
  }

  /** Sets every member back to at least this status. */
  Roster demoting(Status status) {
    SortedMap<NodeId, Entry> next = new TreeMap<>(hosts);
    next.replaceAll((_, e) -> e.status().isCertified() ? new Entry(e.node(), status) : e);
    return withHosts(next);
  }

  /** Drops the oldest losses, but none that the registry still lists. */
  Roster trimmed(Set<NodeId> active) {
    List<NodeId> kept = new ArrayList<>(lost);
    kept.subList(0, Math.max(0, lost.size() - KEPT_LOST)).retainAll(active);
    return withLost(kept);
  }

  Roster withEpoch(Epoch next) {
    return new Roster(cluster, hosts, outside, lost, retired, next, lastAdmitted);
  }

  Roster withOutside(SortedSet<NodeId> next) {
    return new Roster(cluster, hosts, next, lost, retired, epoch, lastAdmitted);
  }

  Roster admitting(String nodeUid) {
    return new Roster(cluster, hosts, outside, lost, retired, epoch, nodeUid);
  }

  private Roster withHosts(SortedMap<NodeId, Entry> next) {
    return new Roster(cluster, next, outside, lost, retired, epoch, lastAdmitted);
  }

  private Roster withLost(List<NodeId> next) {
    return new Roster(cluster, hosts, outside, next, retired, epoch, lastAdmitted);
  }
}
