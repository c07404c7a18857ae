package io.weft.overlay.agent.relay;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipEffects;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.PairwiseMac;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.keyring.Opened;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Seals and opens gossip datagrams. Workers hold the gossip key too, so a pairwise tag proves the
 * sender (INV-SEC-6).
 *
 * <pre>
 * tagged       'T', tag (16), sealed datagram
 * key request  sealed: "WQ", the last 8 bytes of the unproven datagram, public key
 * key          sealed: "WK", public key
 * </pre>
 *
 * <p>A receiver that cannot verify a datagram sends a key request. The sender responds with its key
 * and repeats the datagram with a tag, so first contact costs a round trip but loses no probe.
 */
public final class GossipAuthenticator {
  private static final byte TAGGED = 'T';
  private static final int SEALED_AT = GossipEffects.SENDER_TAG_BYTES;
  private static final byte[] KEY_REQUEST = {'W', 'Q'};
  private static final byte[] KEY = {'W', 'K'};
  private static final int MAX_RECENT = 128;
  private static final long RECENT_MILLIS = 5_000;

  /**
   * How often a datagram may be resent with a tag. Once is not enough, because it can overtake the
   * key.
   */
  private static final int MAX_REPEATS = 2;

  /**
   * A decrypted datagram. {@code proven} is true if its sender is authenticated, or need not be.
   */
  public record Received(Opened opened, boolean proven) {}

  private final class Sent {
    final long expiresNanos = context.inStretchedMillis(RECENT_MILLIS);
    final @Nullable NodeId receiver;
    final byte[] sealed;
    final Consumer<byte[]> path;
    int repeats;

    Sent(@Nullable NodeId receiver, byte[] sealed, Consumer<byte[]> path) {
      this.receiver = receiver;
      this.sealed = sealed;
      this.path = path;
    }
  }

  private final HostContext context;
  private final PeerAccess access;
  private final Directory directory;
  private final GossipKeyring keyring;
  private final Deque<Sent> recent = new ArrayDeque<>();

  /** While this host's replica is stale: the members that have sent a valid tag. */
  private final Set<NodeId> tagging = new TreeSet<>();

  public GossipAuthenticator(ClusterContext cluster, GossipKeyring keyring) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.directory = cluster.directory();
    this.keyring = keyring;
    context.bus.on(Signal.PeerGone.class, gone -> tagging.remove(gone.peer()));
  }

  /** The largest payload that leaves room for a tag, if one may be needed. */
  int maxPayloadBytes() {
    return context.options.gossip().datagramBudgetBytes()
        - (access.hasWorkers() || !tagging.isEmpty() ? SEALED_AT : 0);
  }

  /** Seals and sends a payload. The receiver is null for a seed. */
  void send(@Nullable NodeId receiver, byte[] payload, Consumer<byte[]> path) {
    byte[] sealed = keyring.seal(payload);
    if (payload.length + SEALED_AT > context.options.gossip().datagramBudgetBytes()) {
      path.accept(sealed); // built before this host knew of tags (INV-SYN-3)
      return;
    }
    recent.addFirst(new Sent(receiver, sealed, path));
    while (recent.size() > MAX_RECENT || recent.getLast().expiresNanos < context.now()) {
      recent.removeLast();
    }
    PairwiseMac mac =
        receiver != null && (access.hasWorkers() || tagging.contains(receiver))
            ? mac(receiver)
            : null;
    path.accept(mac == null ? sealed : tag(mac, sealed));
  }

  private static byte[] tag(PairwiseMac mac, byte[] sealed) {
    return ByteBuffer.allocate(SEALED_AT + sealed.length)
        .put(TAGGED)
        .put(mac.tag(sealed))
        .put(sealed)
        .array();
  }

  /**
   * Decrypts a datagram. Only a proven datagram advances its sender's replay window. A link proves
   * its peer.
   */
  public Received open(byte[] datagram, @Nullable NodeId linkPeer) {
    boolean required = access.hasWorkers();
    byte[] sealed = datagram;
    boolean verified = false;
    if (isTagged(datagram)) {
      sealed = Arrays.copyOfRange(datagram, SEALED_AT, datagram.length);
      NodeId sender = GossipKeyring.claimedSender(sealed).orElseThrow();
      PairwiseMac mac = mac(sender);
      verified = mac != null && mac.verifies(sealed, Arrays.copyOfRange(datagram, 1, SEALED_AT));
      if (mac != null && !verified) {
        return new Received(new Opened.Rejected(Opened.Cause.BAD_TAG), false);
      }
      if (verified && !required && directory.member(sender).isPresent()) {
        tagging.add(sender);
      }
    }
    boolean proven =
        verified || !required || (linkPeer != null && GossipKeyring.namesSender(sealed, linkPeer));
    return new Received(proven ? keyring.open(sealed) : keyring.peek(sealed), proven);
  }

  private static boolean isTagged(byte[] datagram) {
    return datagram.length >= SEALED_AT + GossipKeyring.OVERHEAD_BYTES && datagram[0] == TAGGED;
  }

  /** Asks the claimed sender of an unproven datagram to repeat it with a tag. */
  public void requestProof(
      NodeId sender, PeerAddress from, byte[] datagram, Consumer<byte[]> back) {
    if (access.allowsUnproven(sender, directory.isAt(sender, from.ip()), Budget.KEY_REQUESTS)) {
      back.accept(
          withOwnKey(
              ByteBuffer.allocate(KEY_REQUEST.length + Long.BYTES)
                  .put(KEY_REQUEST)
                  .putLong(reference(datagram))
                  .array()));
    }
  }

  /** Handles a key or a key request, which need no proof. Returns false for any other payload. */
  public boolean exchangeKeys(NodeId sender, byte[] payload) {
    if (startsWith(payload, KEY)) {
      var _ = learn(sender, Arrays.copyOfRange(payload, KEY.length, payload.length));
      return true;
    }
    int keyAt = KEY_REQUEST.length + Long.BYTES;
    if (!startsWith(payload, KEY_REQUEST) || payload.length < keyAt) {
      return false;
    }
    PairwiseMac mac = learn(sender, Arrays.copyOfRange(payload, keyAt, payload.length));
    long reference = ByteBuffer.wrap(payload).getLong(KEY_REQUEST.length);
    Sent sent =
        recent.stream().filter(s -> reference(s.sealed) == reference).findFirst().orElse(null);
    if (mac != null
        && sent != null
        && (sent.receiver == null || sent.receiver.equals(sender))
        && sent.repeats < MAX_REPEATS) {
      sent.repeats++;
      // On the original path, so that a forged request attracts nothing.
      sent.path.accept(withOwnKey(KEY));
      sent.path.accept(tag(mac, sent.sealed));
    }
    return true;
  }

  private static boolean startsWith(byte[] payload, byte[] magic) {
    return Arrays.mismatch(payload, magic) == magic.length;
  }

  /** Identifies a datagram by its last 8 bytes, which are part of the GCM tag. */
  private static long reference(byte[] datagram) {
    return ByteBuffer.wrap(datagram).getLong(datagram.length - Long.BYTES);
  }

  private byte[] withOwnKey(byte[] prefix) {
    byte[] key = context.identity.certificate().getPublicKey().getEncoded();
    return keyring.seal(
        ByteBuffer.allocate(prefix.length + key.length).put(prefix).put(key).array());
  }

  private @Nullable PairwiseMac mac(NodeId peer) {
    PairwiseMac mac = access.keys().get(peer);
    return mac != null ? mac : learn(peer, directory.publicKey(peer));
  }

  /**
   * Returns or derives the MAC shared with a peer. Unverified peers share one rate limit, since
   * anyone can invent identities.
   */
  private @Nullable PairwiseMac learn(NodeId peer, byte @Nullable [] key) {
    PairwiseMac mac = access.keys().get(peer);
    if (mac != null || key == null) {
      return mac;
    }
    return access.isAdmin(peer)
            || access.isWorker(peer)
            || access.allowsUnproven(peer, false, Budget.KEY_DERIVATIONS)
        ? access.keys().derive(peer, key)
        : null;
  }
}
