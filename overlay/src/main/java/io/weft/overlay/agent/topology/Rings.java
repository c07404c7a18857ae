package io.weft.overlay.agent.topology;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Chooses a host's neighbours: its predecessor and successor on each of a few hash rings. The
 * relation is symmetric, one ring already connects all hosts, and a join changes few links.
 */
final class Rings {
  /** Sorting by region first keeps each region connected by itself, with few links between them. */
  private record Position(String region, long hash, Member member) {}

  private static final Comparator<Position> ORDER =
      Comparator.comparing(Position::region).thenComparingLong(Position::hash);

  private Rings() {}

  /**
   * The nearest live member in each direction. The nearest member also counts while it is failed,
   * because after a missed gossip key rotation only a link can bring it back.
   */
  static SortedSet<NodeId> neighbours(Member self, List<Member> others, int rings) {
    SortedSet<NodeId> found = new TreeSet<>();
    for (int ring = 0; ring < rings; ring++) {
      List<Position> all = new ArrayList<>();
      for (Member member : others) {
        if (member.state() != MemberState.LEFT) {
          all.add(position(member, ring));
        }
      }
      List<Position> live = all.stream().filter(p -> p.member().present()).toList();
      addAdjacent(position(self, ring), all, found);
      if (live.size() < all.size()) {
        addAdjacent(position(self, ring), live, found);
      }
    }
    return found;
  }

  private static void addAdjacent(Position own, List<Position> ring, Set<NodeId> found) {
    if (!ring.isEmpty()) {
      Comparator<Position> clockwise =
          Comparator.comparing((Position p) -> ORDER.compare(p, own) < 0).thenComparing(ORDER);
      found.add(Collections.min(ring, clockwise).member().id());
      found.add(Collections.max(ring, clockwise).member().id());
    }
  }

  /** An ID is a hash, so different bits of it give independent orders. */
  private static Position position(Member member, int ring) {
    return new Position(
        member.labels().getOrDefault("region", ""),
        Long.rotateLeft(member.id().prefix(), ring * Long.SIZE / Topology.MAX_RINGS),
        member);
  }
}
