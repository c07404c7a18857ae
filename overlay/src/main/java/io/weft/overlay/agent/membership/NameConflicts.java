package io.weft.overlay.agent.membership;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.HostContext;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Resolves duplicate member names. All members stay, since the key is the identity, and hosts with
 * the same view pick the same winner.
 */
public final class NameConflicts {
  /**
   * Orders members that share a name, winner first. It ignores generation and address, so that a
   * restart or a move does not transfer the name.
   */
  private static final Comparator<Member> WINNER_FIRST =
      Comparator.comparing(Member::present).reversed().thenComparing(Member::id);

  /** The last report for each duplicate name. */
  private final Map<String, String> reported = new TreeMap<>();

  /** The last live member seen with each name. An outdated entry only causes a needless search. */
  private final Map<String, NodeId> holders = new TreeMap<>();

  /** The live members that shared a name at the last search. */
  private final Set<NodeId> namesakes = new TreeSet<>();

  private int namesAtSearch;
  private boolean changed;

  NameConflicts() {}

  /** The members with this name that have not left, winner first: live, then lowest ID. */
  public static List<Member> of(String name, List<Member> members) {
    return members.stream()
        .filter(member -> member.name().equals(name) && member.state() != MemberState.LEFT)
        .sorted(WINNER_FIRST)
        .toList();
  }

  /** Requests a search of all members, but only if this one may start or end a conflict. */
  void changed(Member member, int clusterSize) {
    if (member.present()) {
      NodeId holder = holders.put(member.name(), member.id());
      changed |= holder != null && !holder.equals(member.id());
    }
    // The first search adds this host's own name; later ones drop the outdated names.
    changed |= namesAtSearch == 0 || holders.size() > 2 * Math.max(namesAtSearch, clusterSize);
    changed |= namesakes.contains(member.id());
  }

  /** Reports each conflict among live members once. */
  void report(HostContext context, Supplier<List<Member>> members) {
    if (!changed) {
      return;
    }
    changed = false;
    List<Member> present = members.get().stream().filter(Member::present).toList();
    holders.clear();
    namesakes.clear();
    for (Member member : present) {
      NodeId holder = holders.put(member.name(), member.id());
      if (holder != null) {
        namesakes.addAll(List.of(holder, member.id()));
      }
    }
    namesAtSearch = holders.size();
    if (namesakes.isEmpty()) {
      reported.clear();
      return;
    }
    Map<String, List<Member>> byName =
        present.stream().collect(groupingBy(Member::name, TreeMap::new, toList()));
    // The same address means a reinstalled host whose old identity has not yet failed.
    byName
        .values()
        .removeIf(
            all -> all.stream().map(Member::address).allMatch(all.getFirst().address()::equals));
    reported.keySet().retainAll(byName.keySet());
    byName.forEach((name, all) -> {
      String who =
          of(name, all).stream()
              .map(m -> m.id().shortForm() + " at " + m.address())
              .collect(joining(" and "));
      if (!who.equals(reported.put(name, who))) {
        context.event(
            "member-name-conflict",
            name,
            who
                + " share this name, which resolves to the first; have the others leave and rejoin with"
                + " unique names");
      }
    });
  }
}
