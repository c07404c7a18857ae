package io.weft.overlay.agent.membership;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.HostContext;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Who has a name that members with different keys give themselves. All of them stay members, as
 * identity is the key; the name means the same one on every host that has the same view.
 */
public final class NameConflicts {
  /** Not by generation or address: a restart or a move must not hand the name to the other. */
  private static final Comparator<Member> WINNER_FIRST =
      Comparator.comparing(Member::present).reversed().thenComparing(Member::id);

  /** Of each name that several have, what was told last. */
  private final Map<String, String> told = new TreeMap<>();

  private boolean changed;

  NameConflicts() {}

  /**
   * Those of this name that have not left; the first has it: one that is present, the lowest id.
   */
  public static List<Member> of(String name, List<Member> members) {
    return members.stream()
        .filter(member -> member.name().equals(name) && member.state() != MemberState.LEFT)
        .sorted(WINNER_FIRST)
        .toList();
  }

  /** Somebody has come, gone or become another. */
  void changed() {
    changed = true;
  }

  /** Tells the operator of each conflict among those who are there, once while it lasts. */
  void tell(HostContext context, Supplier<List<Member>> members) {
    if (!changed) {
      return;
    }
    changed = false;
    List<Member> present = members.get().stream().filter(Member::present).toList();
    if (present.stream().map(Member::name).distinct().count() == present.size()) {
      told.clear();
      return;
    }
    Map<String, List<Member>> byName =
        present.stream().collect(groupingBy(Member::name, TreeMap::new, toList()));
    // At one address it is one host that was set up anew, whose former self is not missed yet.
    byName
        .values()
        .removeIf(
            all -> all.stream().map(Member::address).allMatch(all.getFirst().address()::equals));
    told.keySet().retainAll(byName.keySet());
    byName.forEach(
        (name, all) -> {
          String who =
              of(name, all).stream()
                  .map(m -> m.id().shortForm() + " at " + m.address())
                  .collect(joining(" and "));
          if (!who.equals(told.put(name, who))) {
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
