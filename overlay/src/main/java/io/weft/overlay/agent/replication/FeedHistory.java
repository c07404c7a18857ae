package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.proto.Entries;
import io.weft.overlay.agent.proto.SignedBatch;
import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Keeps the latest verified batches of the {@link RegistryFeed}, and resends them to peers that
 * missed them. After a partition, each host thus catches up from one neighbour, not from a voter.
 */
final class FeedHistory {
  static final int MAX_BATCHES = 256;
  private static final int MAX_BYTES = 1 << 20;

  private record Kept(long afterIndex, SignedBatch signed) {}

  private final BiConsumer<NodeId, SignedBatch> send;
  private final TreeMap<Long, Kept> byLastIndex = new TreeMap<>();

  /**
   * The index that each requester has reached. A request waits while this host has the same gap.
   */
  private final Map<NodeId, Long> requests = new TreeMap<>();

  private long bytes;

  FeedHistory(BiConsumer<NodeId, SignedBatch> send) {
    this.send = send;
  }

  void add(Entries entries, SignedBatch signed) {
    Kept kept = new Kept(entries.getAfterIndex(), signed);
    if (entries.getEntryCount() == 0
        || byLastIndex.putIfAbsent(EntryBatches.lastIndex(entries), kept) != null) {
      return;
    }
    bytes += signed.getSerializedSize();
    while (byLastIndex.size() > MAX_BATCHES || bytes > MAX_BYTES) {
      bytes -= byLastIndex.pollFirstEntry().getValue().signed().getSerializedSize();
    }
  }

  void request(NodeId peer, long afterIndex) {
    requests.put(peer, afterIndex);
  }

  void cancel(NodeId peer) {
    requests.remove(peer);
  }

  /** Sends what the requesters can apply, and forgets those that have reached the feed's head. */
  void serve(long headIndex) {
    requests.replaceAll(this::sendAfter);
    requests.values().removeIf(index -> index >= headIndex);
  }

  private long sendAfter(NodeId peer, long index) {
    long reached = index;
    for (var batch : byLastIndex.tailMap(index, false).entrySet()) {
      if (batch.getValue().afterIndex() > reached) {
        break;
      }
      send.accept(peer, batch.getValue().signed());
      reached = batch.getKey();
    }
    return reached;
  }
}
