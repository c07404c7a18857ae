package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The last generations of forgotten members, so that stale gossip cannot resurrect them.
 */
final class Departed {
  static final int MAX_DEPARTED = 4_096;

  private final SequencedMap<NodeId, MemberItem> ends = new LinkedHashMap<>();

  void add(MemberItem last) {
    if (ends.size() >= MAX_DEPARTED) {
      ends.pollFirstEntry();
    }
    ends.put(last.id(), last.with(MemberState.LEFT, null));
  }

  void remove(NodeId id) {
    ends.remove(id);
  }

  /**
   * Returns the member's final LEFT item, or null if it was not forgotten.
   */
  @Nullable MemberItem endOf(NodeId id) {
    return ends.get(id);
  }

  /**
   * Whether the item belongs to a generation that has ended.
   */
  boolean isOver(MemberItem life) {
    MemberItem end = endOf(life.id());
    return end != null && life.generation() <= end.generation();
  }
}
