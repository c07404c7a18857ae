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
 * Who should vote: a pure function of the hosts, of who votes now, and of what operators said.
 *
 * <p>One votes for one or two hosts (two would stop when either fails), three for three and more,
 * five from seven on: then two hosts are left to take a failed voter's place. As many as there are
 * stay five until there are fewer than five hosts. They are spread over regions, then over zones,
 * so that no single one holds a majority where that is possible. Hosts that all can reach directly
 * come before that.
 *
 * <p>Of several voters a majority always stays, and one that votes stays for as long as it may.
 * What only improves the choice is done one voter at a time, and never while a voter is missing.
 * Failures alone never leave the registry to one voter's disk, as long as three hosts belong to the
 * cluster: one that has failed for long is replaced, but not dropped.
 */
final class VoterChoice {
  /** From so many hosts on there are five voters. */
  static final int HOSTS_FOR_FIVE = 7;

  /** How a host stands with its vote; one that is not told of is gone for good. */
  enum Standing {
    /** It is there. */
    FIT,
    /** It is suspected, or failed a short time ago: it keeps its place, but is given none. */
    AWAY,
    /** It failed long ago: another takes its place, if there is one. */
    LOST,
    /** It is about to leave, and votes until another has taken over. */
    LEAVING
  }

  /**
   * A host of the cluster.
   *
   * @param region where it is, or empty
   * @param zone where in the region, or empty
   * @param unreachableFrom how many hosts cannot connect to it directly
   */
  record Candidate(NodeId id, Standing standing, String region, String zone, int unreachableFrom) {}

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
   * The voters from now on, by id.
   *
   * @param voters who should vote until now
   * @param leader is not taken out for the sake of a better spread, as that costs an election
   * @param settled whether all of them do vote, and nobody else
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
    return stands(id, Standing.FIT);
  }

  private boolean mayStay(NodeId id) {
    return fit(id) || stands(id, Standing.AWAY);
  }

  private boolean stands(NodeId id, Standing standing) {
    Candidate host = hosts.get(id);
    return host != null && host.standing() == standing;
  }

  /** How many should vote, if there are as many. */
  private int count() {
    if (!policy.pinned().isEmpty()) {
      return policy.pinned().size();
    }
    if (policy.count() > 0) {
      return policy.count();
    }
    long there = hosts.keySet().stream().filter(this::mayStay).count();
    boolean five = there >= HOSTS_FOR_FIVE || (there >= 5 && voters.size() > 3);
    long lost = hosts.keySet().stream().filter(id -> stands(id, Standing.LOST)).count();
    return five ? 5 : there + lost >= 3 ? 3 : 1;
  }

  /** With what must change: voters that go, and how many there are. */
  private SortedSet<NodeId> needed() {
    TreeSet<NodeId> next = new TreeSet<>(voters);
    next.removeIf(id -> !mayStay(id));
    int others = (int) hosts.keySet().stream().filter(id -> fit(id) && !next.contains(id)).count();
    if (next.size() + others == 0) {
      return voters;
    }
    if (count() >= 3) {
      voters.stream()
          .filter(id -> stands(id, Standing.LOST))
          .limit(Math.max(0, 3 - next.size() - others))
          .forEach(next::add);
    }
    int reachable = next.size() + others;
    int size = Math.min(count(), reachable % 2 == 0 ? reachable - 1 : reachable);
    while (next.size() > size) {
      next.remove(worst(next));
    }
    // A majority of the former ones stays, be they about to go: their turn comes next.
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

  /** Who is missed least: not who is pinned, not the leader, rather who is away. */
  private NodeId worst(SortedSet<NodeId> among) {
    return among.reversed().stream()
        .min(
            Comparator.comparing((NodeId id) -> policy.pinned().contains(id))
                .thenComparing(id -> id.equals(leader))
                .thenComparing(this::fit)
                .thenComparing(id -> unreachability(without(among, id)))
                .thenComparing(id -> spread(without(among, id))))
        .orElseThrow();
  }

  /** Who is to come next; there is somebody, as no more are wanted than there are. */
  private NodeId best(SortedSet<NodeId> present) {
    return hosts.keySet().stream()
        .filter(id -> fit(id) && !present.contains(id))
        .min(
            Comparator.comparing((NodeId id) -> !policy.pinned().contains(id))
                .thenComparing(id -> !id.equals(leader))
                .thenComparing(id -> unreachability(with(present, id)))
                .thenComparing(id -> spread(with(present, id))))
        .orElseThrow();
  }

  /** With one voter in another's place, if that is better. */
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
    hosts.forEach(
        (id, host) -> {
          if (fit(id) && !present.contains(id)) {
            first.putIfAbsent(
                new Traits(
                    host.region(),
                    host.zone(),
                    host.unreachableFrom(),
                    policy.pinned().contains(id)),
                id);
          }
        });
    return first.values();
  }

  /** How many vote although others are pinned. */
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

  /** How uneven voters lie: less is better, and regions count before zones. */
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

  /** The sum of the squares of how many are at each place: least when they are spread evenly. */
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
