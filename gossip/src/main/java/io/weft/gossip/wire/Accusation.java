package io.weft.gossip.wire;

import io.weft.security.identity.NodeId;
import java.util.List;

/**
 * The compact form of several members' suspicions of one member. It replaces one {@link MemberItem}
 * per accuser, for a receiver that already knows the suspect and the accusers.
 *
 * @param suspect the suspect's ID prefix
 * @param accusers one to {@link #MAX_ACCUSERS} distinct {@linkplain #shortPrefix short prefixes}
 */
public record Accusation(long suspect, long generation, long incarnation, List<Integer> accusers) {
  /** As many as corroborate a suspicion. Fixed by the wire format. */
  public static final int MAX_ACCUSERS = 3;

  /** Bounds the work that one message causes. */
  public static final int MAX_PER_MESSAGE = 256;

  public Accusation {
    accusers = List.copyOf(accusers);
    if (accusers.isEmpty() || accusers.size() > MAX_ACCUSERS) {
      throw new IllegalArgumentException(
          "an accusation needs 1 to " + MAX_ACCUSERS + " accusers, not " + accusers.size());
    }
  }

  /** The first four bytes of an ID. */
  public static int shortPrefix(NodeId id) {
    return (int) (id.prefix() >>> Integer.SIZE);
  }

  /** Whether there is no room for another accuser. */
  public boolean isFull() {
    return accusers.size() == MAX_ACCUSERS;
  }

  /** Positive if this is about a later generation or incarnation than the item; 0 if the same. */
  public int compareVersion(MemberItem item) {
    int order = Long.compare(generation, item.generation());
    return order != 0 ? order : Long.compare(incarnation, item.incarnation());
  }
}
