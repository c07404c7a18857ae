package io.weft.overlay.agent.state;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps using the data plane of a host whose agent has just exited (INV-NET-4). An exit is detected
 * sooner than an agent can restart, and would otherwise move routes, relays and backends each time.
 */
public final class RestartGrace {
  private final Map<NodeId, Long> endNanos = new TreeMap<>();

  public void start(NodeId host, long untilNanos) {
    endNanos.put(host, untilNanos);
  }

  /** The member's state for decisions about traffic. */
  public MemberState stateOf(Member member) {
    return member.state() == MemberState.FAILED && endNanos.containsKey(member.id())
        ? MemberState.SUSPECT
        : member.state();
  }

  /** Whether traffic may still be sent to the member. */
  public boolean isUsable(Member member) {
    return member.present() || stateOf(member) == MemberState.SUSPECT;
  }

  /** Ends the periods that are due, and returns their hosts. */
  public List<NodeId> expire(long nowNanos) {
    List<NodeId> ended =
        endNanos.entrySet().stream()
            .filter(entry -> entry.getValue() <= nowNanos)
            .map(Map.Entry::getKey)
            .toList();
    ended.forEach(endNanos::remove);
    return ended;
  }

  public long nextDeadlineNanos() {
    return endNanos.isEmpty() ? Long.MAX_VALUE : Collections.min(endNanos.values());
  }
}
