package io.weft.gossip.core;

import io.weft.gossip.Member;
import io.weft.gossip.wire.MemberItem;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds public {@link Member} snapshots, adding labels and record versions. */
final class MemberViews {
  private static final double MICROS = 1_000;

  private final RecordStore store;

  MemberViews(RecordStore store) {
    this.store = store;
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
    byte[] labels = records == null ? null : records.value(Labels.KEY);
    SortedMap<String, String> decoded = labels == null ? new TreeMap<>() : Labels.decode(labels);
    return new Member(
        item.id(),
        item.name(),
        item.address(),
        item.state(),
        item.incarnation(),
        item.generation(),
        version,
        rttMillis,
        decoded,
        degraded);
  }
}
