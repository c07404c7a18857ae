package io.weft.overlay.agent.paths;

import com.google.protobuf.ByteString;
import io.weft.overlay.agent.access.PairwiseKeys;
import io.weft.overlay.agent.paths.proto.ProbeRequest;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.PairwiseMac;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.keyring.Opened;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Seals and opens probes. Workers hold the gossip key too, so in a cluster that has any, pairwise
 * tags prove a datagram's sender and a relayed request's origin (INV-SEC-6).
 */
final class ProbeAuthenticator {
  /** Followed by the sender's ID, the tag and the sealed probe. */
  private static final ByteString TAGGED = ByteString.copyFromUtf8("TP");

  private static final ByteString ORIGIN = ByteString.copyFromUtf8("OR");
  private static final int TAG_AT = TAGGED.size() + NodeId.BYTES;
  private static final int SEALED_AT = TAG_AT + PairwiseMac.TAG_BYTES;

  private final ClusterContext cluster;
  private final GossipKeyring keyring;

  /**
   * A keyring used only to decrypt probes. It has its own replay windows, because any member can
   * advance those of gossip.
   */
  private @Nullable GossipKeyring opener;

  ProbeAuthenticator(ClusterContext cluster, GossipKeyring keyring) {
    this.cluster = cluster;
    this.keyring = keyring;
  }

  byte[] seal(NodeId to, byte[] payload) {
    byte[] sealed = keyring.seal(payload);
    PairwiseMac mac = cluster.access().hasWorkers() ? mac(to) : null;
    return mac == null
        ? sealed
        : ByteBuffer.allocate(SEALED_AT + sealed.length)
            .put(TAGGED.toByteArray())
            .put(cluster.context().self.bytes())
            .put(mac.tag(sealed))
            .put(sealed)
            .array();
  }

  Opened.@Nullable Accepted open(byte[] datagram) {
    if (datagram.length < SEALED_AT
        || !TAGGED.equals(ByteString.copyFrom(datagram, 0, TAGGED.size()))) {
      return !cluster.access().hasWorkers()
              && keyring.open(datagram) instanceof Opened.Accepted opened
          ? opened
          : null;
    }
    NodeId sender = NodeId.ofBytes(Arrays.copyOfRange(datagram, TAGGED.size(), TAG_AT));
    byte[] sealed = Arrays.copyOfRange(datagram, SEALED_AT, datagram.length);
    return GossipKeyring.namesSender(sealed, sender)
            && verifies(sender, sealed, Arrays.copyOfRange(datagram, TAG_AT, SEALED_AT))
            && opener().open(sealed) instanceof Opened.Accepted opened
        ? opened
        : null;
  }

  private GossipKeyring opener() {
    if (opener == null) {
      opener =
          new GossipKeyring(
              cluster.context().identity.cluster(), cluster.context().self, 0, keyring.keys());
    } else if (!opener.keys().sameAs(keyring.keys())) {
      opener.use(keyring.keys());
    }
    return opener;
  }

  /** If this host is the request's origin, adds a tag for each host after the first relay. */
  void tagOrigin(ProbeRequest.Builder request) {
    if (request.getRouteCount() > 2
        && hostAt(request, 0).equals(cluster.context().self)
        && cluster.access().hasWorkers()) {
      byte[] statement = statement(request.build());
      for (int position = 2; position < request.getRouteCount(); position++) {
        PairwiseMac mac = mac(hostAt(request, position));
        request.addOriginTag(
            mac == null ? ByteString.EMPTY : ByteString.copyFrom(mac.tag(statement)));
      }
    }
  }

  /** Whether the origin made this request, given this host's position on its route. */
  boolean isFrom(NodeId origin, ProbeRequest request, int position) {
    int tag = position - 2;
    return tag < 0
        || !cluster.access().hasWorkers()
        || (tag < request.getOriginTagCount()
            && verifies(origin, statement(request), request.getOriginTag(tag).toByteArray()));
  }

  private static NodeId hostAt(ProbeRequest.Builder request, int position) {
    return NodeId.ofBytes(request.getRoute(position).toByteArray());
  }

  private static byte[] statement(ProbeRequest request) {
    return ORIGIN
        .concat(request.toBuilder().clearNonce().clearOriginTag().build().toByteString())
        .toByteArray();
  }

  private boolean verifies(NodeId sender, byte[] message, byte[] tag) {
    PairwiseMac mac = mac(sender);
    return mac != null && mac.verifies(message, tag);
  }

  /** The MAC shared with a peer, or null until the peer's public key has arrived. */
  private @Nullable PairwiseMac mac(NodeId peer) {
    PairwiseKeys keys = cluster.access().keys();
    PairwiseMac mac = keys.get(peer);
    return mac != null ? mac : keys.derive(peer, cluster.directory().publicKey(peer));
  }
}
