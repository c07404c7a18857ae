package io.weft.gossip.core;

import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.stream.Stream;

/** At most one time per member, sorted so that a periodic task visits only those that are due. */
final class Deadlines {
  private record Deadline(long nanos, NodeId id) {}

  private static final Comparator<Deadline> EARLIEST =
      Comparator.comparingLong(Deadline::nanos).thenComparing(Deadline::id);

  private final IdTable<Deadline> byId = new IdTable<>();
  private final TreeSet<Deadline> byTime = new TreeSet<>(EARLIEST);

  /** Replaces the member's time; {@link Long#MAX_VALUE} removes it. */
  void set(NodeId id, long nanos) {
    remove(id);
    if (nanos != Long.MAX_VALUE) {
      Deadline deadline = new Deadline(nanos, id);
      byId.put(id, deadline);
      byTime.add(deadline);
    }
  }

  void remove(NodeId id) {
    Deadline removed = byId.remove(id);
    if (removed != null) {
      byTime.remove(removed);
    }
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  /** {@link Long#MAX_VALUE} if empty. */
  long earliestNanos() {
    return isEmpty() ? Long.MAX_VALUE : byTime.first().nanos();
  }

  /** The members whose time has come, earliest first. Collect them before changing a time. */
  Stream<NodeId> due(long nowNanos) {
    return olderThan(nowNanos, 0);
  }

  /** Like {@link #due}, for times at least {@code ageNanos} ago. */
  Stream<NodeId> olderThan(long nowNanos, long ageNanos) {
    return byTime.stream().takeWhile(d -> nowNanos - d.nanos() >= ageNanos).map(Deadline::id);
  }
}
