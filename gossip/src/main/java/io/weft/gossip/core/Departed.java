package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The last lives of members that were forgotten, so that old hearsay does not bring them back. */
final class Departed {
  /** The most that are kept; the oldest make room. */
  static final int MAX_DEPARTED = 4_096;

  private final SequencedMap<NodeId, MemberItem> ends = new LinkedHashMap<>();

  /** This life is over, however it ended. */
  void add(MemberItem last) {
    if (ends.size() >= MAX_DEPARTED) {
      ends.pollFirstEntry();
    }
    ends.put(last.id(), last.with(MemberState.LEFT, null));
  }

  /** It is back in a later life. */
  void remove(NodeId id) {
    ends.remove(id);
  }

  /** The word that ended this member's last life; null if it was not forgotten. */
  @Nullable MemberItem endOf(NodeId id) {
    return ends.get(id);
  }

  /** Whether this life is over, and has no say any more. */
  boolean isOver(MemberItem life) {
    MemberItem end = endOf(life.id());
    return end != null && life.generation() <= end.generation();
  }
}
