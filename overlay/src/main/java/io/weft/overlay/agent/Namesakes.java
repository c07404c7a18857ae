package io.weft.overlay.agent;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import java.util.Comparator;
import java.util.List;

/**
 * Who has a name that members with different keys give themselves. All of them stay members, as
 * identity is the key; the name means the same one on every host that has the same view.
 */
public final class Namesakes {
  /** Not by generation or address: a restart or a move must not hand the name to the other. */
  private static final Comparator<Member> WINNER_FIRST =
      Comparator.comparing(Member::present).reversed().thenComparing(Member::id);

  private Namesakes() {}

  /**
   * Those of this name that have not left; the first has it: one that is present, the lowest id.
   */
  public static List<Member> of(String name, List<Member> members) {
    return members.stream()
        .filter(member -> member.name().equals(name) && member.state() != MemberState.LEFT)
        .sorted(WINNER_FIRST)
        .toList();
  }
}
