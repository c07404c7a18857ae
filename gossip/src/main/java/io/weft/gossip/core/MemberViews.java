package io.weft.gossip.core;

import io.weft.gossip.Member;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Builds public {@link Member} snapshots, adding labels and record versions. */
final class MemberViews {
  private static final double MICROS = 1_000;

  private final RecordStore store;
  private UnaryOperator<Member> filter = UnaryOperator.identity();

  MemberViews(RecordStore store) {
    this.store = store;
  }

  void filter(UnaryOperator<Member> next) {
    filter = next;
  }

  SortedMap<String, String> declaredLabels(NodeId id) {
    return labels(store.get(id));
  }

  private static SortedMap<String, String> labels(@Nullable OwnerRecords records) {
    byte[] encoded = records == null ? null : records.value(Labels.KEY);
    return encoded == null ? new TreeMap<>() : Labels.decode(encoded);
  }

  /** Rounds to whole microseconds. */
  static double micros(double millis) {
    return Math.round(millis * MICROS) / MICROS;
  }

  Member of(MemberEntry entry) {
    return of(entry.item, micros(entry.pathRttMillis()), entry.linkOnly && entry.present());
  }

  /** Pass -1 for an unknown RTT. */
  Member of(MemberItem item, double rttMillis, boolean degraded) {
    OwnerRecords records = store.get(item.id());
    long version = records == null ? 0 : records.head();
    return filter.apply(
        new Member(
            item.id(),
            item.name(),
            item.address(),
            item.state(),
            item.incarnation(),
            item.generation(),
            version,
            rttMillis,
            labels(records),
            degraded));
  }
}
