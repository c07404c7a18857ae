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
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy between two nodes. A digest lists the sender's version of each owner. The response
 * carries missing deltas and requests those that the responder lacks. A truncated delta is
 * acknowledged with a new digest, until both sides match. Nodes that already agree exchange one
 * packet.
 *
 * <p>Links are preferred, since a path may drop only large datagrams. Without one, each message
 * starts at a random offset so that nothing starves (INV-SYN-3).
 */
final class AntiEntropy {
  /** With this many peers or more, bucket hashes precede the full digest. */
  static final int MIN_SUMMARIZED = 128;

  /** Limit on conflict reports triggered by one message. */
  private static final int MAX_CONFLICTS = 8;

  private final GossipConfig config;
  private final Members members;
  private final RecordStore store;
  private final Buckets buckets;
  private final Disseminator updates;
  private final Outbox outbox;
  private final SignatureVerifier verifier;
  private final RandomGenerator random;
  private final Pulls pulls;
  private long nextRewriteNanos = Long.MIN_VALUE;
  private long truncated;

  AntiEntropy(
      GossipConfig config,
      Members members,
      RecordStore store,
      Buckets buckets,
      Disseminator updates,
      Outbox outbox,
      SignatureVerifier verifier,
      Pulls pulls,
      RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.store = store;
    this.buckets = buckets;
    this.updates = updates;
    this.outbox = outbox;
    this.verifier = verifier;
    this.pulls = pulls;
    this.random = random;
  }

  /** Starts an exchange with a full digest, or with bucket hashes in a large cluster. */
  void digest(Step step, MemberEntry peer) {
    if (members.others().size() < MIN_SUMMARIZED) {
      digest(step, peer, Body.Digest.ALL);
      return;
    }
    summarize(step, peer, buckets.sums());
  }

  /** Sends the hashes of an empty table, so that a peer responds with its full digest. */
  void requestDigest(Step step) {
    MemberEntry linked = outbox.anyLinked(random);
    MemberEntry peer = linked == null ? members.index().any(random) : linked;
    if (peer != null) {
      summarize(step, peer, buckets.sums().stream().map(sum -> 0L).toList());
    }
  }

  private void summarize(Step step, MemberEntry peer, List<Long> hashes) {
    Body sums = new Body.Summary(hashes);
    MessageBuilder draft = outbox.draft(peer.id(), sums);
    if (draft.overflows()) {
      outbox.sendAlone(step, peer, sums); // a small datagram has no room for a signed item too
    } else {
      outbox.sendDraft(step, peer.id(), peer.item.address(), draft, sums);
    }
  }

  /** Responds and returns true if the hashes differ. */
  boolean onSummary(Step step, MemberEntry peer, Body.Summary summary) {
    if (summary.sums().size() == 1) {
      boolean differs = summary.sums().getFirst() != buckets.total();
      if (differs) {
        digest(step, peer);
      }
      return differs;
    }
    long differing = buckets.differing(summary.sums());
    if (differing != 0) {
      digest(step, peer, differing);
    }
    return differing != 0;
  }

  /** Sends a digest of the buckets in {@code mask}. */
  private void digest(Step step, MemberEntry peer, long mask) {
    MessageBuilder draft = outbox.draft(peer.id(), new Body.Digest(List.of(), true, mask));
    boolean complete = true;
    // The digest may not fit, so start at a random offset and stop when full.
    List<MemberEntry> others = members.others();
    BitSet selected = members.positionsIn(mask);
    selected.set(others.size(), Buckets.in(members.self().id(), mask));
    for (var positions = Shuffle.rotated(selected, others.size() + 1, random);
        positions.hasNext(); ) {
      int position = positions.nextInt();
      MemberItem item = position < others.size() ? others.get(position).item : members.self();
      OwnerRecords records = store.get(item.id());
      boolean advertised = position == others.size() || UnverifiedMembers.mayAdvertise(step, item);
      if ((advertised && !draft.add(item)) || (records != null && !draft.add(records.digest()))) {
        complete = false;
        break;
      }
    }
    outbox.sendDraft(
        step,
        peer.id(),
        peer.item.address(),
        draft,
        new Body.Digest(draft.digests(), complete, mask));
  }

  /** Responds to a digest whose members are already merged. */
  void onDigest(
      Step step, Route route, MemberItem sender, List<MemberItem> received, Body.Digest digest) {
    NodeId peer = sender.id();
    if (digest.complete()) {
      step.out().synced(digest.owners());
    }
    resolveConflicts(step, peer, digest.owners());
    Body frame = new Body.Delta(List.of());
    MessageBuilder draft = outbox.draft(peer, frame);
    addMembers(step, draft, sender, received, digest);
    IdTable<OwnerDigest> theirs = new IdTable<>();
    for (OwnerDigest other : digest.owners()) {
      // Invented IDs can all collide, which would make filling the table quadratic.
      if (!step.out().distrustsPeers() || store.get(other.owner()) != null) {
        theirs.put(other.owner(), other);
      }
    }
    List<OwnerDigest> lacking = new ArrayList<>();
    for (OwnerDigest other : Shuffle.rotated(theirs.values(), random)) {
      OwnerRecords mine = store.get(other.owner());
      if (mine == null || !members.counterLimits().admitsVersion(other.head(), mine.head())) {
        continue;
      }
      if (other.generation() == mine.generation() && other.head() > mine.head()) {
        store.observeHead(other);
        if (!mine.owner.equals(members.self().id())) {
          draft.add(mine.digest());
        }
      } else {
        lacking.add(other);
      }
    }
    if (digest.complete()) {
      for (OwnerRecords mine : store.rotatedIn(digest.buckets(), random)) {
        if (theirs.get(mine.owner) == null && mine.head() > 0) {
          lacking.add(new OwnerDigest(mine.owner, mine.generation(), 0, 0, 0));
        }
      }
    }
    addDeltas(draft, lacking);
    members.expired().sample(random).forEach(draft::add); // last, so that they displace nothing
    if (!draft.isEmpty()) {
      outbox.sendDraft(
          step, peer, replyAddress(route, sender), draft, new Body.Delta(draft.digests()));
    }
  }

  /**
   * Replicas with the same head but different content cannot tell which is right. Both digests go
   * to the owner, which republishes on a mismatch. That is rate-limited, since signing and
   * verifying are expensive and the report may be false.
   */
  private void resolveConflicts(Step step, NodeId peer, List<OwnerDigest> received) {
    int reported = 0;
    for (OwnerDigest other : received) {
      OwnerRecords mine = store.get(other.owner());
      if (mine == null) {
        continue;
      }
      if (!other.owner().equals(members.self().id())) {
        MemberEntry owner = members.get(other.owner());
        if (reported < MAX_CONFLICTS && owner != null && owner.present() && mine.differs(other)) {
          reported++;
          pulls.request(step, other.owner(), List.of(mine.digest(), other));
        }
      } else if (mine.conflictsWith(other) && nextRewriteNanos <= step.nowNanos()) {
        nextRewriteNanos = step.in(config.syncIntervalMillis());
        members.local().onConflict(step, peer);
      }
    }
  }

  private void addMembers(
      Step step,
      MessageBuilder draft,
      MemberItem sender,
      List<MemberItem> items,
      Body.Digest digest) {
    MemberEntry requester = members.get(sender.id());
    if (requester != null && requester.item.precedence(sender) > 0) {
      draft.add(requester.item); // first, so that the sender can refute it
    }
    IdTable<MemberItem> received = new IdTable<>();
    received.put(sender.id(), sender);
    for (MemberItem item : Shuffle.rotated(items, random)) {
      MemberEntry mine = members.get(item.id());
      if (mine != null && received.put(item.id(), item) && mine.item.precedence(item) > 0) {
        draft.add(mine.item);
      }
    }
    if (digest.complete()) {
      for (MemberEntry mine : members.rotatedIn(digest.buckets(), random)) {
        if (received.get(mine.id()) == null && UnverifiedMembers.mayAdvertise(step, mine.item)) {
          draft.add(mine.item);
        }
      }
    }
  }

  private void addDeltas(MessageBuilder draft, List<OwnerDigest> lacking) {
    int records = 0;
    for (OwnerDigest other : lacking) {
      OwnerRecords mine = store.get(other.owner());
      if (mine == null || other.generation() > mine.generation()) {
        continue;
      }
      boolean sameGeneration = other.generation() == mine.generation();
      long from = sameGeneration ? other.head() : 0;
      if (mine.head() > from) {
        OwnerDelta delta =
            sameGeneration
                ? mine.delta(from, other.gcVersion(), other.content(), draft.remainingBytes())
                : mine.delta(from, Long.MAX_VALUE, 0, draft.remainingBytes());
        if (delta != null) {
          // Beyond the receiver's verification burst, send only the head; it pulls the rest.
          draft.add(
              records >= SignatureVerifier.BURST && delta.sweep() == null ? delta.first(0) : delta);
          records += delta.records().size();
        }
      }
    }
  }

  /** Responds to the requests in a delta whose members and records are already applied. */
  void onDelta(Step step, Route route, MemberItem sender, Body.Delta body, List<NodeId> advanced) {
    NodeId peer = sender.id();
    resolveConflicts(step, peer, body.wants());
    MessageBuilder draft = outbox.draft(peer, new Body.Delta(List.of()));
    for (NodeId owner : advanced) {
      OwnerRecords records = store.get(owner);
      if (records != null && records.behind()) {
        draft.add(records.digest());
      }
    }
    addDeltas(draft, body.wants());
    if (!draft.isEmpty()) {
      outbox.sendDraft(
          step, peer, replyAddress(route, sender), draft, new Body.Delta(draft.digests()));
    }
  }

  private static PeerAddress replyAddress(Route route, MemberItem sender) {
    return switch (route) {
      case Route.Datagram d -> d.from();
      case Route.Link l -> sender.address();
    };
  }

  /** Number of applied deltas that had been truncated to fit a message. */
  long truncated() {
    return truncated;
  }

  /**
   * Applies deltas, and returns the owners that advanced and can accept more immediately. Stops at
   * the first forged delta, since its sender evidently does not verify.
   */
  List<NodeId> applyDeltas(Step step, Route route, NodeId sender, List<OwnerDelta> deltas) {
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
      if (!records.advancedBy(delta)
          || !members.counterLimits().admitsVersion(delta.head(), records.head())) {
        continue;
      }
      long before = records.head();
      SignatureVerifier.Result result = verify(step, route, records, delta);
      if (result.verdict() == SignatureVerifier.Verdict.FORGED) {
        return Collections.unmodifiableList(advanced);
      }
      boolean throttled = result.verdict() == SignatureVerifier.Verdict.THROTTLED;
      boolean continued = records.continuedBy(result.delta());
      records = store.mutable(records);
      boolean labelled = records.value(Labels.KEY) != null;
      boolean labelsChanged = apply(step, entry, records, sender, result);
      boolean full = continued && records.head() < result.delta().upTo();
      if (records.head() > before) {
        if (!throttled && !full) { // otherwise the rest could not be verified or stored yet
          advanced.add(delta.owner());
        }
        updates.records(delta.owner(), before);
        truncated += delta.upTo() < delta.head() ? 1 : 0;
      }
      if (labelsChanged && labelled) {
        String cause = "its labels changed; reported by " + sender.shortForm();
        step.out().emit(new GossipEvent.MemberUpdated(members.view(entry), cause));
      } else if (labelsChanged) {
        step.out().labelsReceived(entry.id());
      }
      if (records.behind()) {
        if (full) {
          pulls.scheduleRetry(step, delta.owner());
        } else {
          long next = throttled ? step.in(config.gossipIntervalMillis()) : step.nowNanos();
          pulls.schedule(sender, delta.owner(), next);
        }
      }
    }
    return Collections.unmodifiableList(advanced);
  }

  private SignatureVerifier.Result verify(
      Step step, Route route, OwnerRecords held, OwnerDelta delta) {
    NodeId linkPeer = route instanceof Route.Link link ? link.peer() : null;
    int allowance = step.out().signatureAllowance(linkPeer, delta.owner());
    SignatureVerifier.Result result = verifier.verify(step.nowNanos(), held, delta, allowance);
    boolean forged = result.verdict() == SignatureVerifier.Verdict.FORGED;
    step.out().signaturesChecked(linkPeer, delta.owner(), result.checked(), forged);
    return result;
  }

  private boolean apply(
      Step step,
      MemberEntry entry,
      OwnerRecords records,
      NodeId sender,
      SignatureVerifier.Result result) {
    List<String> changed = new ArrayList<>();
    records.apply(
        step.nowNanos(),
        result.delta(),
        result.key(),
        changeEmitter(step, entry, changed, "reported by " + sender.shortForm()));
    return changed.contains(Labels.KEY);
  }

  private OwnerRecords.Changes changeEmitter(
      Step step, MemberEntry entry, List<String> changed, String cause) {
    return new OwnerRecords.Changes() {
      @Override
      public void changed(String key, byte @Nullable [] value) {
        changed.add(key);
        if (key.charAt(0) != '@') {
          byte[] copy = value == null ? null : value.clone();
          step.out().emit(new GossipEvent.RecordChanged(members.view(entry), key, copy, cause));
        } else {
          step.out().memberChanged(entry.id());
        }
      }

      @Override
      public boolean restoresRecords() {
        return step.out().restoresRecords();
      }

      @Override
      public boolean hasDiscarded(String key) {
        return step.out().hasDiscarded(entry.id(), key);
      }

      @Override
      public boolean retains(String key) {
        return key.equals(Labels.KEY) ? step.out().distrustsPeers() : step.out().isPermanent(key);
      }
    };
  }

  /** Sends a random member one hash, since tables usually match, and returns that member. */
  @Nullable MemberEntry periodic(Step step) {
    MemberEntry peer = members.index().any(random);
    if (peer != null) {
      sendTotalHash(step, peer);
      // Datagrams repair too little at a time when most members have no link.
      MemberEntry linked = outbox.linked(peer.id()) ? null : outbox.anyLinked(random);
      if (linked != null) {
        sendTotalHash(step, linked);
      }
    }
    return peer;
  }

  /** Sends the hash of the whole table. The peer responds only on a mismatch. */
  void sendTotalHash(Step step, MemberEntry peer) {
    outbox.send(step, outbox.routeTo(peer), peer, new Body.Summary(List.of(buckets.total())), null);
  }

  /** Drops expired tombstones and stale records. */
  void collect(Step step) {
    store.collectTombstones(step.nowNanos(), config.tombstoneMillis() * Step.NANOS_PER_MILLI);
    for (OwnerRecords records : store.staleExpired(step.nowNanos())) {
      MemberEntry entry = members.get(records.owner);
      if (entry == null) {
        continue;
      }
      long waitUntilNanos = awaitRepublishingUntil(step, entry, records);
      if (records.showsPreviousGeneration() && waitUntilNanos > step.nowNanos()) {
        records.keepStaleUntil(waitUntilNanos);
      } else {
        records.dropStale(
            changeEmitter(
                step, entry, new ArrayList<>(), "its previous generation was superseded"));
      }
    }
  }

  /**
   * Until when a restarted owner needs a chance to republish its records here. Its silence says
   * nothing about what they describe, such as endpoints that still receive frames (INV-NET-4).
   */
  private long awaitRepublishingUntil(Step step, MemberEntry owner, OwnerRecords records) {
    boolean silent =
        owner.item.state() == MemberState.FAILED || (owner.present() && records.head() == 0);
    return silent ? step.nowNanos() + store.staleTimeoutNanos() : owner.returningUntilNanos;
  }
}
