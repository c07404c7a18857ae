package io.weft.overlay.agent.keys;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.KeyringAsk;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.keyring.KeyringFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the gossip keyring with the registry, which lists the accepted and active keys but
 * holds no secrets. Missing keys are fetched over links, which need no gossip key, so a host that
 * was down can rejoin.
 *
 * <p>A key is persisted, then used, then advertised in the host record. Until a missing key
 * arrives, the current keyring stays in use.
 *
 * <p>A peer's keyring that is ahead of the replica cannot be verified, so it is never saved. It is
 * used only while no quorum responds, because the host would otherwise be cut off from gossip. A
 * worker's is never used.
 */
public final class KeyringController implements Controller {
  /** The interval between requests for a missing key, each to a random peer. */
  static final long RETRY_MILLIS = 500;

  /** A keyring that stays ahead of the replica this long is verified with a quorum. */
  static final long REVISION_CHECK_MILLIS = 30_000;

  /** How long a quorum has to confirm or refute an offered keyring before it is used. */
  private static final long VERIFY_MILLIS = 2_000;

  static final int MAX_KEYRING_BYTES = 1_024;

  private final HostContext context;
  private final PeerAccess access;
  private final GossipKeyring keyring;
  private final Directory directory;
  private final Links links;
  private final RegistryReplica replica;
  private final Proposer proposer;

  /** When to retry the request or save; {@link Long#MAX_VALUE} if nothing is missing. */
  private long retryNanos = Long.MAX_VALUE;

  /** Rate-limits requests. */
  private long notBeforeNanos = Long.MIN_VALUE;

  private boolean unsaved;

  /** When to verify the saved keyring's revision with a quorum. */
  private long revisionCheckNanos = Long.MAX_VALUE;

  /** A quorum refuted that revision; the keyring is used only until it is replaced. */
  private boolean disproved;

  private GossipKeys saved;

  // Caches held(), which every step reads.
  private HostRecord.@Nullable HeldKeys held;
  private int heldUpTo;

  /** A peer's keyring that is ahead of the replica. */
  private @Nullable GossipKeys offered;

  private long useOfferedNanos = Long.MAX_VALUE;
  private boolean verifying;

  /** The last observed count of datagrams with unknown keys. */
  private long unknownSeen;

  public KeyringController(ClusterContext cluster, GossipKeyring keyring) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.keyring = keyring;
    this.saved = keyring.keys();
    this.directory = cluster.directory();
    this.links = cluster.links();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.LinkUp.class, l -> linkUp(l.peer()));
    bus.on(Signal.RegistryChanged.class, _ -> follow());
    bus.on(HostInput.RotateGossipKey.class, r -> rotate(r.secret(), r.reply()));
    bus.onMessage(BodyCase.KEYRING_ASK, (peer, m) -> onRequest(peer, m.getKeyringAsk()));
    bus.onMessage(
        BodyCase.KEYRING,
        (peer, m) -> {
          if (!onKeyring(peer, m.getKeyring())) {
            context.reject("MALFORMED_KEYRING");
          }
        });
  }

  private GossipEpochs epochs() {
    return replica.view().gossipEpochs();
  }

  /** Whether the replica is at least as new as the keyring, and so authoritative. */
  private boolean registryKnows() {
    return replica.view().created() && replica.index() >= revision();
  }

  private long revision() {
    return disproved ? -1 : saved.revision();
  }

  /** The keys to advertise, excluding any that is only proposed. */
  public HostRecord.HeldKeys held() {
    int newest = registryKnows() ? epochs().newest() : Integer.MAX_VALUE;
    if (held == null || heldUpTo != newest) {
      TreeSet<Integer> accepted = new TreeSet<>(saved.secrets().keySet());
      held = new HostRecord.HeldKeys(accepted.headSet(newest, true), saved.sealEpoch());
      heldUpTo = newest;
    }
    return held;
  }

  public GossipKeys forJoiner() {
    return saved.only(held().accepted());
  }

  void follow() {
    settle(Collections.emptySortedMap());
  }

  /** Adopts the received keys that the registry accepts, and drops those it does not. */
  private void settle(SortedMap<Integer, byte[]> received) {
    if (!registryKnows()) {
      retryNanos = Long.MAX_VALUE;
      revisionCheckNanos = Math.min(revisionCheckNanos, context.inMillis(REVISION_CHECK_MILLIS));
      return;
    }
    revisionCheckNanos = Long.MAX_VALUE;
    GossipEpochs epochs = epochs();
    TreeMap<Integer, byte[]> secrets = new TreeMap<>();
    if (!disproved) {
      secrets.putAll(saved.secrets());
    }
    secrets.entrySet().removeIf(e -> e.getKey() <= epochs.newest() && !accepted(epochs, e));

    for (var key : received.entrySet()) {
      if (accepted(epochs, key)) {
        secrets.putIfAbsent(key.getKey(), key.getValue());
      }
    }
    boolean complete = secrets.keySet().containsAll(epochs.accepted().keySet());
    retryNanos = complete ? Long.MAX_VALUE : Math.max(context.now(), notBeforeNanos);
    long revision = complete ? epochs.revision() : Math.max(0, revision());
    if (secrets.containsKey(epochs.used())) {
      install(new GossipKeys(secrets, epochs.used(), revision));
    }
  }

  private static boolean accepted(GossipEpochs epochs, java.util.Map.Entry<Integer, byte[]> key) {
    return epochs.accepts(key.getKey(), GossipKeys.fingerprint(key.getKey(), key.getValue()));
  }

  /** Persists a keyring, and uses it only if that succeeds. */
  private boolean install(GossipKeys keys) {
    if (keys.sameAs(saved)) {
      return true;
    }
    boolean written = context.out().saveGossipKeys(keys);
    if (written) {
      saved = keys;
      held = null;
      keyring.use(keys);
      disproved = false;
    } else {
      retryNanos = context.inMillis(RETRY_MILLIS);
      if (!unsaved) {
        context.event(
            "gossip-key-not-saved", context.self.shortForm(), "disk write failed; see the log");
      }
    }
    unsaved = !written;
    return written;
  }

  /** Requests the peer's keyring. Both ends do so, and the newer keyring wins. */
  void linkUp(NodeId peer) {
    request(peer);
  }

  private void request(NodeId peer) {
    boolean neverWas = registryKnows() && revision() > epochs().revision();
    links.send(
        peer,
        Channel.REGISTRY,
        RegistryMessage.newBuilder()
            .setKeyringAsk(KeyringAsk.newBuilder().setRevision(neverWas ? -1 : revision()))
            .build()
            .toByteArray());
  }

  /** Sends the keyring if it is current and the peer's is older. */
  void onRequest(NodeId from, KeyringAsk message) {
    GossipKeys own = saved;
    GossipEpochs epochs = epochs();
    if (replica.view().revoked(from)
        || own.revision() != epochs.revision()
        || message.getRevision() >= own.revision()) {
      return;
    }
    byte[] text = KeyringFile.encode(own.only(epochs.accepted().keySet()));
    links.send(
        from,
        Channel.REGISTRY,
        RegistryMessage.newBuilder().setKeyring(ByteString.copyFrom(text)).build().toByteArray());
  }

  /** Handles a peer's keyring; returns false if it is malformed. */
  boolean onKeyring(NodeId from, ByteString text) {
    if (text.size() > MAX_KEYRING_BYTES) {
      return false;
    }
    GossipKeys received;
    try {
      received = KeyringFile.decode(text.toByteArray());
    } catch (IllegalArgumentException e) {
      return false;
    }
    if (replica.view().created() && replica.index() >= received.revision()) {
      settle(access.isWorker(from) ? verifiable(received) : received.secrets());
    } else if (!access.isWorker(from)
        && received.revision() > (offered == null ? revision() : offered.revision())) {
      offered = received;
      useOfferedNanos = Math.min(useOfferedNanos, context.inMillis(VERIFY_MILLIS));
    }
    return true;
  }

  /** The secrets whose fingerprints are in the registry. That excludes the initial key. */
  private SortedMap<Integer, byte[]> verifiable(GossipKeys keys) {
    TreeMap<Integer, byte[]> secrets = new TreeMap<>(keys.secrets());
    secrets
        .keySet()
        .removeIf(epoch -> Blob.EMPTY.equals(epochs().accepted().getOrDefault(epoch, Blob.EMPTY)));
    return secrets;
  }

  private void checkOffer(GossipKeys offer) {
    if (replica.index() >= offer.revision()) {
      settle(offer.secrets());
      dropOffer();
      return;
    }
    if (useOfferedNanos <= context.now()) {
      useOfferedNanos = Long.MAX_VALUE;
      keyring.use(offer);
    }
    if (!verifying) {
      verifying = true;
      proposer.probe(
          () -> {
            verifying = false;
            if (replica.index() < offer.revision()) {
              refused(offer.revision());
              dropOffer();
            }
          },
          _ -> verifying = false);
    }
  }

  private void dropOffer() {
    offered = null;
    useOfferedNanos = Long.MAX_VALUE;
    keyring.use(saved);
  }

  private void refused(long revision) {
    context.event(
        "gossip-keyring-refused",
        "revision " + revision,
        "received from a peer; the local registry replica is only at index " + replica.index());
  }

  private void checkRevision() {
    revisionCheckNanos = context.inMillis(REVISION_CHECK_MILLIS);
    long claimed = revision();
    proposer.probe(
        () -> {
          retryNanos = context.now(); // the probe itself may have advanced the replica
          if (claimed > replica.index() && revision() >= claimed) {
            disproved = true;
            refused(claimed);
          }
        },
        unanswered -> {});
  }

  @Override
  public void runDue() {
    if (offered != null) {
      checkOffer(offered);
    }
    if (revisionCheckNanos <= context.now()) {
      checkRevision();
    }
    if (keyring.unknownKeys() != unknownSeen) {
      // An unknown key suggests a missed rotation.
      unknownSeen = keyring.unknownKeys();
      retryNanos = Math.min(retryNanos, Math.max(context.now(), notBeforeNanos));
    }
    if (retryNanos > context.now()) {
      return;
    }
    follow(); // retries a failed save
    boolean lacks = retryNanos != Long.MAX_VALUE;
    List<NodeId> peers = keySources();
    if (!peers.isEmpty()) {
      request(peers.get(context.random.nextInt(peers.size())));
    }
    notBeforeNanos = context.inMillis(RETRY_MILLIS);
    retryNanos = lacks ? notBeforeNanos : Long.MAX_VALUE;
  }

  @Override
  public boolean isDirty() {
    return offered != null || keyring.unknownKeys() != unknownSeen;
  }

  /** The connected peers that advertise all accepted keys, or else all connected peers. */
  private List<NodeId> keySources() {
    List<NodeId> peers = links.up();
    List<NodeId> holders = new ArrayList<>();
    for (NodeId peer : peers) {
      HostRecord host = directory.host(peer);
      if (host != null && host.keys().accepted().containsAll(epochs().accepted().keySet())) {
        holders.add(peer);
      }
    }
    return holders.isEmpty() ? peers : holders;
  }

  @Override
  public long nextDeadlineNanos() {
    return Math.min(useOfferedNanos, Math.min(retryNanos, revisionCheckNanos));
  }

  /**
   * Starts a rotation. The key is persisted before it is proposed, so an accepted key always has a
   * holder.
   *
   * @param secret 32 random bytes
   * @param reply receives the new epoch once it is committed; the later phases are automatic
   */
  void rotate(byte[] secret, Reply<Integer> reply) {
    GossipEpochs epochs = epochs();
    if (epochs.phase() != GossipEpochs.Phase.STEADY) {
      reply.refused(new Refusal(Refusal.Kind.REFUSED, epochs.underWay()));
      return;
    }
    if (!replica.view().created() || saved.revision() != epochs.revision()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "this host has not received the current gossip keyring yet; try again in a few seconds"));
      return;
    }
    int epoch = epochs.newest() + 1;
    // Reuse a key whose proposal had an unknown outcome, since it may still commit.
    byte[] proposed = saved.secrets().getOrDefault(epoch, secret);
    if (!install(saved.with(epoch, proposed))) {
      reply.refused(
          new Refusal(Refusal.Kind.FAILED, "cannot save the new key to this host's disk"));
      return;
    }
    proposer.submit(
        new KeyCommands.InstallGossipKey(epoch, Blob.of(GossipKeys.fingerprint(epoch, proposed))),
        Reply.of(
            _ -> reply.done(epoch),
            refusal -> {
              if (refusal.kind() != Refusal.Kind.NO_QUORUM) {
                withdraw(epoch);
              }
              reply.refused(refusal);
            }));
  }

  /** Discards a key that the registry rejected. */
  private void withdraw(int epoch) {
    GossipKeys own = saved;
    if (epoch > epochs().newest() && own.secrets().containsKey(epoch)) {
      TreeSet<Integer> others = new TreeSet<>(own.secrets().keySet());
      others.remove(epoch);
      install(own.only(others));
    }
  }
}
