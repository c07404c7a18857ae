package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds back reports that a member has left while the host {@linkplain GossipEffects#disputesLeave
 * disputes} them. They are retried because a true report can arrive before the host's own evidence.
 */
final class DeferredLeaves {
  /** How long a disputed report is held. If it is confirmed later, anti-entropy repeats it. */
  private static final long HOLD_MILLIS = 10_000;

  private record Report(MemberItem item, NodeId sender, long untilNanos) {}

  private final Members members;
  private final Map<NodeId, Report> reports = new TreeMap<>();

  DeferredLeaves(Members members) {
    this.members = members;
  }

  /** Returns true if the item must not be merged now. Only a link proves its sender. */
  boolean defer(Step step, Route route, MemberItem item, NodeId sender) {
    if (item.state() != MemberState.LEFT
        || item.id().equals(members.self().id())
        || (route instanceof Route.Link && item.id().equals(sender))
        || !step.out().disputesLeave(item.id())) {
      return false;
    }
    reports.put(item.id(), new Report(item, sender, step.in(HOLD_MILLIS)));
    return true;
  }

  void retry(Step step) {
    if (reports.isEmpty()) {
      return;
    }
    reports.values().removeIf(report -> report.untilNanos() <= step.nowNanos());
    for (Report report : List.copyOf(reports.values())) {
      if (!step.out().disputesLeave(report.item().id())) {
        reports.remove(report.item().id());
        members.merge(step, report.item(), Members.Source.GOSSIP, report.sender());
      }
    }
  }
}
