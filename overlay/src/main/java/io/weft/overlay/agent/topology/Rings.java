package io.weft.overlay.agent.topology;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses a host's neighbours: its predecessor and successor on each of a few hash rings. The
 * relation is symmetric, one ring already connects all hosts, and a join changes few links.
 */
final class Rings {
  /**
   * A position on a ring. Sorting by region first keeps each region connected by itself, with few
   * links between them.
   */
  private record Position(String region, long hash, NodeId id) {
    boolean precedes(Position other) {
      return region.equals(other.region) ? hash < other.hash : region.compareTo(other.region) < 0;
    }

    /**
     * Whether this position is on the clockwise arc between two others. The arc from a position to
     * itself is the whole ring.
     */
    boolean isBetween(Position from, Position to) {
      return from.precedes(to)
          ? from.precedes(this) && precedes(to)
          : from.precedes(this) || precedes(to);
    }
  }

  private Rings() {}

  /**
   * The nearest live member in each direction. The nearest member also counts while it is failed,
   * because after a missed gossip key rotation only a link can bring it back.
   */
  static SortedSet<NodeId> neighbours(Member self, List<Member> others, int rings) {
    SortedSet<NodeId> found = new TreeSet<>();
    for (int ring = 0; ring < rings; ring++) {
      Position own = position(self, ring);
      Adjacent any = new Adjacent(own);
      Adjacent live = new Adjacent(own);
      for (Member member : others) {
        Position position = position(member, ring);
        if (member.state() != MemberState.LEFT) {
          any.offer(position);
        }
        if (member.present()) {
          live.offer(position);
        }
      }
      Stream.of(any.before, any.after, live.before, live.after).forEach(p -> found.add(p.id()));
    }
    found.remove(self.id());
    return found;
  }

  /** Whether two states of one member give every host the same neighbours. */
  static boolean isSamePlace(Member before, Member now) {
    return before.present() == now.present() && region(before).equals(region(now));
  }

  private static String region(Member member) {
    return member.labels().getOrDefault("region", "");
  }

  /** The closest positions on either side of this host's. */
  private static final class Adjacent {
    final Position own;
    Position before;
    Position after;

    Adjacent(Position own) {
      this.own = own;
      before = own;
      after = own;
    }

    void offer(Position position) {
      before = position.isBetween(before, own) ? position : before;
      after = position.isBetween(own, after) ? position : after;
    }
  }

  /**
   * A member's position on one ring. An ID is a hash, so different bits of it give independent
   * orders.
   */
  private static Position position(Member member, int ring) {
    return new Position(
        region(member),
        Long.rotateLeft(member.id().prefix(), ring * Long.SIZE / Topology.MAX_RINGS),
        member.id());
  }
}
