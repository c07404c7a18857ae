package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.gossip.wire.OwnerDigest;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy between two nodes. A digest lists the sender's version of each owner. The response
 * carries missing deltas and requests those that the responder lacks. A truncated delta is
 * acknowledged with a new digest, until both sides match. Nodes that already agree exchange one
 * packet.
 * <p>Links are preferred, since a path may drop only large datagrams. Without one, each message
 * starts at a random offset so that nothing starves (INV-SYN-3).
 */
final class Sync {
  /**
   * With this many peers or more, bucket hashes precede the full digest.
   */
  static final int MIN_SUMMARIZED = 128;

  /**
   * Limit on conflict reports triggered by one message.
   */
  private static final int MAX_DISPUTES = 8;

  private final GossipConfig config;
  private final Members members;
  private final RecordStore store;
  private final Buckets buckets;
  private final News news;
  private final Outbox outbox;
  private final Notary notary;
  private final RandomGenerator random;
  private final Pulls pulls;
  private long nextRewriteNanos = Long.MIN_VALUE;
  private long cutShort;

  Sync(
      GossipConfig config,
      Members members,
      RecordStore store,
      Buckets buckets,
      News news,
      Outbox outbox,
      Notary notary,
      Pulls pulls,
      RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.store = store;
    this.buckets = buckets;
    this.news = news;
    this.outbox = outbox;
    this.notary = notary;
    this.pulls = pulls;
    this.random = random;
  }

  /**
   * Starts an exchange with a full digest, or with bucket hashes in a large cluster.
   */
  void digest(Turn turn, MemberEntry peer) {
    if (members.others().size() < MIN_SUMMARIZED) {
      digest(turn, peer, Body.Digest.ALL);
      return;
    }
    Body sums = new Body.Summary(buckets.sums());
    outbox.sendDraft(turn, peer.id(), peer.item.address(), outbox.draft(peer.id(), sums), sums);
  }

  /**
   * Responds and returns true if the hashes differ.
   */
  boolean onSummary(Turn turn, MemberEntry peer, Body.Summary summary) {
    if (summary.sums().size() == 1) {
      boolean differs = summary.sums().getFirst() != buckets.total();
      if (differs) {
        digest(turn, peer);
      }
      return differs;
    }
    long differing = buckets.differing(summary.sums());
    if (differing != 0) {
      digest(turn, peer, differing);
    }
    return differing != 0;
  }

  /**
   * Sends a digest of the buckets in {@code mask}.
   */
  private void digest(Turn turn, MemberEntry peer, long mask) {
    Draft draft = outbox.draft(peer.id(), new Body.Digest(List.of(), true, mask));
    boolean complete = true;
    // The digest may not fit, so start at a random offset and stop when full.
    List<MemberEntry> others = members.others();
    int count = others.size() + 1;
    int begin = count - random.nextInt(count);
    for (int i = 0; i < count; i++) {
      int place = (begin + i) % count;
      MemberItem item = place < others.size() ? others.get(place).item : members.self();
      if (!Buckets.in(item.id(), mask)) {
        continue;
      }
      OwnerRecords records = store.get(item.id());
      if (!draft.add(item) || (records != null && !draft.add(records.digest()))) {
        complete = false;
        break;
      }
    }
    outbox.sendDraft(
        turn,
        peer.id(),
        peer.item.address(),
        draft,
        new Body.Digest(draft.digests(), complete, mask));
  }

  /**
   * Responds to a digest whose members are already merged.
   */
  void onDigest(
      Turn turn, Route route, MemberItem sender, List<MemberItem> told, Body.Digest digest) {
    NodeId peer = sender.id();
    settle(turn, peer, digest.owners());
    Body frame = new Body.Delta(List.of());
    Draft draft = outbox.draft(peer, frame);
    addMembers(draft, sender, told, digest);
    IdTable<OwnerDigest> theirs = new IdTable<>();
    digest.owners().forEach(d -> theirs.put(d.owner(), d));
    List<OwnerDigest> lacking = new ArrayList<>();
    for (OwnerDigest other : Shuffle.rotated(theirs.values(), random)) {
      OwnerRecords mine = store.get(other.owner());
      if (mine == null || !members.plausibility().admitsVersion(other.head(), mine.head())) {
        continue;
      }
      if (other.generation() == mine.generation() && other.head() > mine.head()) {
        store.heardOf(other);
        if (!mine.owner.equals(members.self().id())) {
          draft.add(mine.digest());
        }
      } else {
        lacking.add(other);
      }
    }
    if (digest.complete()) {
      for (OwnerRecords mine : Shuffle.rotated(store.all(), random)) {
        if (unknown(digest, mine.owner) && theirs.get(mine.owner) == null && mine.head() > 0) {
          lacking.add(new OwnerDigest(mine.owner, mine.generation(), 0, 0, 0));
        }
      }
    }
    addDeltas(draft, lacking);
    if (!draft.isEmpty()) {
      outbox.sendDraft(
          turn, peer, replyAddress(route, sender), draft, new Body.Delta(draft.digests()));
    }
  }

  /**
   * Replicas with the same head but different content cannot tell which is right. Both digests go
   * to the owner, which republishes on a mismatch. That is rate-limited, since signing and
   * verifying are expensive and the report may be false.
   */
  private void settle(Turn turn, NodeId peer, List<OwnerDigest> told) {
    int asked = 0;
    for (OwnerDigest other : told) {
      OwnerRecords mine = store.get(other.owner());
      if (mine == null) {
        continue;
      }
      if (!other.owner().equals(members.self().id())) {
        MemberEntry owner = members.get(other.owner());
        if (asked < MAX_DISPUTES && owner != null && owner.present() && mine.differs(other)) {
          asked++;
          pulls.ask(turn, other.owner(), List.of(mine.digest(), other));
        }
      } else if (mine.disputedBy(other) && nextRewriteNanos <= turn.nowNanos()) {
        nextRewriteNanos = turn.in(config.syncIntervalMillis());
        members.own().disputed(turn, peer);
      }
    }
  }

  /**
   * Whether omitting this owner from the digest would mean that the sender does not know it.
   */
  private static boolean unknown(Body.Digest digest, NodeId owner) {
    return digest.complete() && Buckets.in(owner, digest.buckets());
  }

  private void addMembers(
      Draft draft, MemberItem sender, List<MemberItem> items, Body.Digest digest) {
    MemberEntry asker = members.get(sender.id());
    if (asker != null && asker.item.precedence(sender) > 0) {
      draft.add(asker.item); // first, so that the sender can refute it
    }
    IdTable<MemberItem> told = new IdTable<>();
    told.put(sender.id(), sender);
    for (MemberItem item : Shuffle.rotated(items, random)) {
      MemberEntry mine = members.get(item.id());
      if (told.put(item.id(), item) && mine != null && mine.item.precedence(item) > 0) {
        draft.add(mine.item);
      }
    }
    if (digest.complete()) {
      for (MemberEntry mine : Shuffle.rotated(members.others(), random)) {
        if (unknown(digest, mine.id()) && told.get(mine.id()) == null) {
          draft.add(mine.item);
        }
      }
    }
  }

  private void addDeltas(Draft draft, List<OwnerDigest> lacking) {
    int records = 0;
    for (OwnerDigest other : lacking) {
      OwnerRecords mine = store.get(other.owner());
      if (mine == null || other.generation() > mine.generation()) {
        continue;
      }
      boolean sameLife = other.generation() == mine.generation();
      long from = sameLife ? other.head() : 0;
      if (mine.head() > from) {
        OwnerDelta delta =
            sameLife
                ? mine.delta(from, other.gcVersion(), other.content(), draft.leftBytes())
                : mine.delta(from, Long.MAX_VALUE, 0, draft.leftBytes());
        if (delta != null) {
          // Beyond the receiver's verification burst, send only the head; it pulls the rest.
          draft.add(records >= Notary.AT_ONCE && delta.sweep() == null ? delta.first(0) : delta);
          records += delta.records().size();
        }
      }
    }
  }

  /**
   * Responds to the requests in a delta whose members and records are already applied.
   */
  void onDelta(Turn turn, Route route, MemberItem sender, Body.Delta body, List<NodeId> advanced) {
    NodeId peer = sender.id();
    settle(turn, peer, body.wants());
    Draft draft = outbox.draft(peer, new Body.Delta(List.of()));
    for (NodeId owner : advanced) {
      OwnerRecords records = store.get(owner);
      if (records != null && records.behind()) {
        draft.add(records.digest());
      }
    }
    addDeltas(draft, body.wants());
    if (!draft.isEmpty()) {
      outbox.sendDraft(
          turn, peer, replyAddress(route, sender), draft, new Body.Delta(draft.digests()));
    }
  }

  private static PeerAddress replyAddress(Route route, MemberItem sender) {
    return switch (route) {
      case Route.Datagram d -> d.from();
      case Route.Link l -> sender.address();
    };
  }

  /**
   * Number of applied deltas that had been truncated to fit a message.
   */
  long cutShort() {
    return cutShort;
  }

  /**
   * Applies deltas, and returns the owners that advanced and can accept more immediately. Stops at
   * the first forged delta, since its sender evidently does not verify.
   */
  List<NodeId> take(Turn turn, NodeId sender, List<OwnerDelta> deltas) {
    if (deltas.isEmpty()) {
      return List.of();
    }
    List<NodeId> advanced = new ArrayList<>();
    for (OwnerDelta delta : deltas) {
      MemberEntry entry = members.get(delta.owner());
      OwnerRecords records = store.get(delta.owner());
      if (entry == null || records == null || entry.item.state() == MemberState.LEFT) {
        continue;
      }
      if (delta.generation() != records.generation()) {
        continue; // obsolete, or the new generation's member item must arrive first
      }
      if (!records.newsIn(delta)
          || !members.plausibility().admitsVersion(delta.head(), records.head())) {
        continue;
      }
      long before = records.head();
      Notary.Finding finding = notary.look(turn.nowNanos(), records, delta);
      if (finding.verdict() == Notary.Verdict.FORGED) {
        return advanced;
      }
      boolean cut = finding.verdict() == Notary.Verdict.CUT;
      boolean continued = records.continuedBy(finding.delta());
      records = store.change(records);
      boolean labelled = records.value(Labels.KEY) != null;
      boolean labelsChanged = apply(turn, entry, records, sender, finding);
      boolean full = continued && records.head() < finding.delta().upTo();
      if (records.head() > before) {
        if (!cut && !full) { // otherwise the rest could not be verified or stored yet
          advanced.add(delta.owner());
        }
        news.records(delta.owner(), before);
        cutShort += delta.upTo() < delta.head() ? 1 : 0;
      }
      if (labelsChanged && labelled) {
        String cause = "its labels changed; reported by " + sender.shortForm();
        turn.out().emit(new GossipEvent.MemberUpdated(members.view(entry), cause));
      } else if (labelsChanged) {
        turn.out().labelsReceived(entry.id());
      }
      if (records.behind()) {
        if (full) {
          pulls.elsewhere(turn, delta.owner());
        } else {
          long next = cut ? turn.in(config.gossipIntervalMillis()) : turn.nowNanos();
          pulls.from(sender, delta.owner(), next);
        }
      }
    }
    return advanced;
  }

  private boolean apply(
      Turn turn, MemberEntry entry, OwnerRecords records, NodeId sender, Notary.Finding finding) {
    List<String> changed = new ArrayList<>();
    records.apply(
        turn.nowNanos(),
        finding.delta(),
        finding.key(),
        tell(turn, entry, changed, "reported by " + sender.shortForm()));
    return changed.contains(Labels.KEY);
  }

  private OwnerRecords.Changes tell(
      Turn turn, MemberEntry entry, List<String> changed, String cause) {
    return (key, value) -> {
      changed.add(key);
      if (key.charAt(0) != '@') {
        byte[] copy = value == null ? null : value.clone();
        turn.out().emit(new GossipEvent.RecordChanged(members.view(entry), key, copy, cause));
      }
    };
  }

  /**
   * Sends a random member one hash, since tables usually match, and returns that member.
   */
  @Nullable MemberEntry periodic(Turn turn) {
    MemberEntry peer = members.roster().any(random);
    if (peer != null) {
      total(turn, peer);
      // Datagrams repair too little at a time when most members have no link.
      MemberEntry linked = outbox.linked(peer.id()) ? null : outbox.anyLinked(random);
      if (linked != null) {
        total(turn, linked);
      }
    }
    return peer;
  }

  /**
   * Sends the hash of the whole table. The peer responds only on a mismatch.
   */
  void total(Turn turn, MemberEntry peer) {
    outbox.send(turn, outbox.routeTo(peer), peer, new Body.Summary(List.of(buckets.total())), null);
  }

  /**
   * Drops expired tombstones and stale records.
   */
  void collect(Turn turn) {
    for (OwnerRecords records : List.copyOf(store.aging())) {
      records.collectTombstones(turn.nowNanos(), config.tombstoneMillis() * Turn.NANOS_PER_MILLI);
      MemberEntry entry = members.get(records.owner);
      if (records.leftoverDeadlineNanos() <= turn.nowNanos() && entry != null) {
        records.dropLeftovers(
            tell(turn, entry, new ArrayList<>(), "its previous generation was superseded"));
      }
    }
  }
}
