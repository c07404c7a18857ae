package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The last generations of forgotten members, so that stale gossip cannot resurrect them. */
final class Departed {
  static final int MAX_DEPARTED = 4_096;

  private final SequencedMap<NodeId, MemberItem> finalItems = new LinkedHashMap<>();

  void add(MemberItem last) {
    if (finalItems.size() >= MAX_DEPARTED) {
      finalItems.pollFirstEntry();
    }
    finalItems.put(last.id(), last.with(MemberState.LEFT, null));
  }

  void remove(NodeId id) {
    finalItems.remove(id);
  }

  /** Returns the member's final LEFT item, or null if it was not forgotten. */
  @Nullable MemberItem finalItem(NodeId id) {
    return finalItems.get(id);
  }

  /** Whether the item belongs to a generation that has ended. */
  boolean isOver(MemberItem item) {
    MemberItem end = finalItem(item.id());
    return end != null && item.generation() <= end.generation();
  }
}
