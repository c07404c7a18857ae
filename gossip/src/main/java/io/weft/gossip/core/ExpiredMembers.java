package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tombstones of failed members that have expired from the member table.
 *
 * <p>A dead member looks the same as one behind a partition. Its last item therefore stays here, to
 * be pinged in turn and passed on to new members (INV-MEM-5). The ping carries the item, so a live
 * member refutes it, and only that readmits the member (INV-MEM-3).
 */
final class ExpiredMembers {
  /** Limit on the tombstones in one anti-entropy response. */
  private static final int MAX_SHARED = 64;

  /** Oldest first. */
  private final SequencedMap<NodeId, MemberItem> items = new LinkedHashMap<>();

  /** The same items in ping order. */
  private final TreeMap<NodeId, MemberItem> ring = new TreeMap<>();

  /** Members that were reported alive without a refutation, and are pinged out of turn. */
  private final SequencedMap<NodeId, PeerAddress> reported = new LinkedHashMap<>();

  private NodeId lastPinged;

  /** Each node starts at its own ID, so that the nodes ping different members. */
  ExpiredMembers(NodeId self) {
    lastPinged = self;
  }

  void add(MemberItem failed) {
    MemberItem item = failed.with(MemberState.FAILED, null);
    items.put(item.id(), item);
    ring.put(item.id(), item);
    if (items.size() > Members.MAX_MEMBERS) {
      remove(items.firstEntry().getKey());
    }
  }

  void remove(NodeId id) {
    items.remove(id);
    ring.remove(id);
    reported.remove(id);
  }

  @Nullable MemberItem lastItem(NodeId id) {
    return items.get(id);
  }

  /** Whether a tombstone overrides the claim. If it overrides ALIVE, this schedules a ping. */
  boolean rejects(MemberItem claim) {
    MemberItem last = items.get(claim.id());
    if (last == null || claim.precedence(last) > 0) {
      return false;
    }
    if (claim.state() == MemberState.ALIVE) {
      reported.put(claim.id(), claim.address());
    }
    return true;
  }

  /** Selects one probe interval's pings: a few reported members, and the next one in turn. */
  void selectPings(BiConsumer<PeerAddress, MemberItem> ping) {
    for (int i = 0; i < Reconnector.MAX_PINGS_PER_INTERVAL && !reported.isEmpty(); i++) {
      var report = reported.pollFirstEntry();
      ping.accept(report.getValue(), Objects.requireNonNull(items.get(report.getKey())));
    }
    if (!ring.isEmpty()) {
      var next = Objects.requireNonNullElse(ring.higherEntry(lastPinged), ring.firstEntry());
      lastPinged = next.getKey();
      ping.accept(next.getValue().address(), next.getValue());
    }
  }

  /** Returns tombstones to pass on to a peer, from a random offset. */
  List<MemberItem> sample(RandomGenerator random) {
    if (ring.isEmpty()) {
      return List.of();
    }
    List<MemberItem> all = Shuffle.rotated(new ArrayList<>(ring.values()), random);
    return all.subList(0, Math.min(all.size(), MAX_SHARED));
  }
}
