package io.weft.gossip.core;

import io.weft.gossip.wire.MemberItem;

/**
 * An immutable snapshot of a node and its records, shared by a simulated fleet that starts
 * converged.
 */
public final class Known {
  final MemberItem item;
  final OwnerRecords records;

  Known(MemberItem item, OwnerRecords records) {
    this.item = item;
    this.records = records;
  }
}
