package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.OwnerDigest;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Requests missing records, first from the peer that advertised them and then from random members.
 */
final class Pulls {
  /** Gossip intervals between attempts. */
  private static final int RETRY_INTERVALS = 3;

  /** Upper estimate for a typical owner. */
  private static final int RECORDS_PER_OWNER = 4;

  private record Pull(@Nullable NodeId source, long nextNanos) {}

  private final GossipConfig config;
  private final Members members;
  private final RecordStore store;
  private final Outbox outbox;
  private final SignatureVerifier verifier;
  private final RandomGenerator random;
  private final TreeMap<NodeId, Pull> pulls = new TreeMap<>();

  Pulls(
      GossipConfig config,
      Members members,
      RecordStore store,
      Outbox outbox,
      SignatureVerifier verifier,
      RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.store = store;
    this.outbox = outbox;
    this.verifier = verifier;
    this.random = random;
  }

  /** Whether any present owner's records are missing. */
  boolean any() {
    for (OwnerRecords records : store.behind()) {
      if (wanted(records)) {
        return true;
      }
    }
    return false;
  }

  private boolean wanted(@Nullable OwnerRecords records) {
    if (records == null) {
      return false;
    }
    MemberEntry entry = members.get(records.owner);
    return entry != null && entry.present() && records.behind();
  }

  /** Schedules a pull from the peer that advertised the records. */
  void schedule(NodeId source, NodeId owner, long nextNanos) {
    pulls.put(owner, new Pull(source, nextNanos));
  }

  /** Schedules a retry with a random member, in case no usable response arrives. */
  void scheduleRetry(Step step, NodeId owner) {
    MemberEntry other = members.index().any(random);
    long again = step.in(RETRY_INTERVALS * config.gossipIntervalMillis());
    pulls.put(owner, new Pull(other == null ? null : other.id(), again));
  }

  /** Sends due pulls, limited to what can be verified now. */
  void send(Step step) {
    int limit = Math.max(1, verifier.tokens(step.nowNanos()) / RECORDS_PER_OWNER);
    int requested = 0;
    TreeMap<NodeId, List<OwnerDigest>> byPeer = new TreeMap<>();
    pulls.keySet().removeIf(owner -> !wanted(store.get(owner)));
    for (OwnerRecords records : Shuffle.rotated(store.behind(), random)) {
      if (!wanted(records)) {
        continue;
      }
      Pull pull = pulls.get(records.owner);
      if (pull != null && pull.nextNanos() > step.nowNanos()) {
        continue;
      }
      if (++requested > limit) {
        break;
      }
      NodeId from = pull == null || pull.source() == null ? records.owner : pull.source();
      MemberEntry peer = members.get(from);
      if (peer == null || !peer.present()) {
        peer = members.index().any(random);
      }
      if (peer != null) {
        byPeer.computeIfAbsent(peer.id(), p -> new ArrayList<>()).add(records.digest());
      }
      scheduleRetry(step, records.owner);
      records.countPull();
    }
    byPeer.forEach((id, owners) -> request(step, id, owners));
  }

  /** Requests the changes beyond these digests. */
  void request(Step step, NodeId id, List<OwnerDigest> owners) {
    MemberEntry peer = members.get(id);
    if (peer == null) {
      return;
    }
    MessageBuilder draft = outbox.draft(id, new Body.Digest(List.of(), false, Body.Digest.ALL));
    owners.forEach(draft::add);
    outbox.sendDraft(
        step,
        id,
        peer.item.address(),
        draft,
        new Body.Digest(draft.digests(), false, Body.Digest.ALL));
  }
}
