package io.weft.overlay.agent.voters;

import io.weft.overlay.registry.VoterPolicy;
import io.weft.security.identity.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Selects the voters: a pure function of the hosts, the current voters and the operator's policy.
 *
 * <p>One or two hosts have one voter, since two voters would tolerate no failure. Three hosts have
 * three. Seven have five, which leaves two spares; five voters remain until there are fewer than
 * five hosts. Directly reachable hosts are preferred, then an even spread over regions and zones.
 *
 * <p>A change among several voters keeps a majority of them. Optional improvements swap one voter
 * at a time, and only while all voters are healthy. With three or more hosts, failures never reduce
 * the registry to one disk: a failed voter is replaced but not dropped.
 */
final class VoterChoice {
  static final int HOSTS_FOR_FIVE = 7;

  /** A host's eligibility. A host that is not a candidate has gone permanently. */
  enum Eligibility {
    FIT,
    /** Suspect or recently failed: stays a voter, but is not promoted. */
    AWAY,
    /** Failed long ago, or before its promotion: replaced if possible. */
    LOST,
    /** Votes until it is replaced. */
    LEAVING
  }

  /**
   * A host; region and zone may be empty.
   *
   * @param unreachableFrom how many hosts cannot connect to it directly
   */
  record Candidate(
      NodeId id, Eligibility eligibility, String region, String zone, int unreachableFrom) {}

  private final TreeMap<NodeId, Candidate> hosts = new TreeMap<>();
  private final TreeSet<NodeId> voters;
  private final NodeId leader;
  private final VoterPolicy policy;

  private VoterChoice(
      List<Candidate> hosts, List<NodeId> voters, NodeId leader, VoterPolicy policy) {
    hosts.forEach(host -> this.hosts.put(host.id(), host));
    this.voters = new TreeSet<>(voters);
    this.leader = leader;
    this.policy = policy;
  }

  /**
   * Returns the next voters, sorted by ID.
   *
   * @param voters the currently selected voters
   * @param leader never swapped out to improve the spread, which would cost an election
   * @param settled whether the actual voters equal the selected ones
   */
  static List<NodeId> of(
      List<Candidate> hosts,
      List<NodeId> voters,
      NodeId leader,
      VoterPolicy policy,
      boolean settled) {
    VoterChoice choice = new VoterChoice(hosts, voters, leader, policy);
    SortedSet<NodeId> next = choice.needed();
    if (settled && next.equals(choice.voters) && next.stream().allMatch(choice::fit)) {
      next = choice.improved(next);
    }
    return List.copyOf(next);
  }

  private boolean fit(NodeId id) {
    return hasEligibility(id, Eligibility.FIT);
  }

  private boolean mayStay(NodeId id) {
    return fit(id) || hasEligibility(id, Eligibility.AWAY);
  }

  private boolean hasEligibility(NodeId id, Eligibility eligibility) {
    Candidate host = hosts.get(id);
    return host != null && host.eligibility() == eligibility;
  }

  /** The target number of voters. */
  private int count() {
    if (!policy.pinned().isEmpty()) {
      return policy.pinned().size();
    }
    if (policy.count() > 0) {
      return policy.count();
    }
    long available = hosts.keySet().stream().filter(this::mayStay).count();
    boolean five = available >= HOSTS_FOR_FIVE || (available >= 5 && voters.size() > 3);
    long lost = hosts.keySet().stream().filter(id -> hasEligibility(id, Eligibility.LOST)).count();
    return five ? 5 : available + lost >= 3 ? 3 : 1;
  }

  /** Applies the mandatory changes: removals and the voter count. */
  private SortedSet<NodeId> needed() {
    TreeSet<NodeId> next = new TreeSet<>(voters);
    next.removeIf(id -> !mayStay(id));
    int others = (int) hosts.keySet().stream().filter(id -> fit(id) && !next.contains(id)).count();
    if (next.size() + others == 0) {
      return voters;
    }
    if (count() >= 3) {
      voters.stream()
          .filter(id -> hasEligibility(id, Eligibility.LOST))
          .limit(Math.max(0, 3 - next.size() - others))
          .forEach(next::add);
    }
    int reachable = next.size() + others;
    int size = Math.min(count(), reachable % 2 == 0 ? reachable - 1 : reachable);
    while (next.size() > size) {
      next.remove(worst(next));
    }
    // Keep a majority of the old voters, even departing ones; the next change removes those.
    int staying = size == 1 ? 0 : Math.min(size, voters.size() / 2 + 1);
    voters.stream()
        .sorted(Comparator.comparing(id -> !hosts.containsKey(id)))
        .filter(id -> !next.contains(id))
        .limit(Math.max(0, staying - next.size()))
        .toList()
        .forEach(next::add);
    while (next.size() < size) {
      next.add(best(next));
    }
    return next;
  }

  /** The voter to drop: preferably unpinned, not the leader, and unavailable. */
  private NodeId worst(SortedSet<NodeId> among) {
    return among.reversed().stream()
        .min(
            Comparator.comparing((NodeId id) -> policy.pinned().contains(id))
                .thenComparing(id -> id.equals(leader))
                .thenComparing(this::fit)
                .thenComparingLong(id -> unreachability(without(among, id)))
                .thenComparing(id -> spread(without(among, id))))
        .orElseThrow();
  }

  /** The host to promote. One exists, because the size is capped by the candidates. */
  private NodeId best(SortedSet<NodeId> present) {
    return hosts.keySet().stream()
        .filter(id -> fit(id) && !present.contains(id))
        .min(
            Comparator.comparing((NodeId id) -> !policy.pinned().contains(id))
                .thenComparing(id -> !id.equals(leader))
                .thenComparingLong(id -> unreachability(with(present, id)))
                .thenComparing(id -> spread(with(present, id))))
        .orElseThrow();
  }

  /** Swaps one voter if that improves the selection. */
  private SortedSet<NodeId> improved(SortedSet<NodeId> present) {
    SortedSet<NodeId> best = present;
    Collection<NodeId> newcomers = distinctNewcomers(present);
    for (NodeId out : present) {
      for (NodeId in : newcomers) {
        SortedSet<NodeId> other = with(without(present, out), in);
        int order =
            Comparator.comparingLong(this::misplaced)
                .thenComparingLong(this::unreachability)
                .compare(other, best);
        if (order < 0
            || (order == 0 && !out.equals(leader) && spread(other).compareTo(spread(best)) < 0)) {
          best = other;
        }
      }
    }
    return best;
  }

  /** Hosts that differ only in their ID are equally good, so the first stands for them all. */
  private Collection<NodeId> distinctNewcomers(SortedSet<NodeId> present) {
    record Traits(String region, String zone, int unreachableFrom, boolean pinned) {}
    Map<Traits, NodeId> first = new LinkedHashMap<>();
    hosts.forEach((id, host) -> {
      if (fit(id) && !present.contains(id)) {
        first.putIfAbsent(
            new Traits(
                host.region(), host.zone(), host.unreachableFrom(), policy.pinned().contains(id)),
            id);
      }
    });
    return first.values();
  }

  /** Counts the unpinned voters, if any host is pinned. */
  private long misplaced(SortedSet<NodeId> chosen) {
    return policy.pinned().isEmpty()
        ? 0
        : chosen.stream().filter(id -> !policy.pinned().contains(id)).count();
  }

  private long unreachability(SortedSet<NodeId> chosen) {
    return chosen.stream()
        .map(hosts::get)
        .filter(Objects::nonNull)
        .mapToLong(Candidate::unreachableFrom)
        .sum();
  }

  /** Lower is more even; regions take precedence over zones. */
  private record Spread(long regions, long zones) implements Comparable<Spread> {
    @Override
    public int compareTo(Spread other) {
      int order = Long.compare(regions, other.regions);
      return order != 0 ? order : Long.compare(zones, other.zones);
    }
  }

  private Spread spread(SortedSet<NodeId> chosen) {
    return new Spread(
        unevenness(chosen, Candidate::region),
        unevenness(chosen, host -> host.region() + '\n' + host.zone()));
  }

  /** The sum of squared counts per location, which an even spread minimizes. */
  private long unevenness(SortedSet<NodeId> chosen, Function<Candidate, String> place) {
    TreeMap<String, Long> counts = new TreeMap<>();
    for (NodeId id : chosen) {
      Candidate host = hosts.get(id);
      if (host != null) {
        counts.merge(place.apply(host), 1L, Long::sum);
      }
    }
    return counts.values().stream().mapToLong(n -> n * n).sum();
  }

  private static SortedSet<NodeId> with(SortedSet<NodeId> ids, NodeId id) {
    TreeSet<NodeId> more = new TreeSet<>(ids);
    more.add(id);
    return more;
  }

  private static SortedSet<NodeId> without(SortedSet<NodeId> ids, NodeId id) {
    TreeSet<NodeId> fewer = new TreeSet<>(ids);
    fewer.remove(id);
    return fewer;
  }
}
