package io.weft.overlay.agent.access;

import io.weft.collect.BoundedMap;
import io.weft.overlay.agent.control.HostContext;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.PairwiseMac;
import io.weft.security.keyring.GossipKeyring;
import java.security.GeneralSecurityException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The most recently used pairwise keys, for gossip and path probes. */
public final class PairwiseKeys {
  private final HostContext context;
  private final Map<NodeId, PairwiseMac> macs =
      BoundedMap.inAccessOrder(GossipKeyring.MAX_CACHED_SENDERS);

  PairwiseKeys(HostContext context) {
    this.context = context;
  }

  public @Nullable PairwiseMac get(NodeId peer) {
    return macs.get(peer);
  }

  /**
   * Derives the MAC shared with a peer, or returns null if the public key is not the peer's. The
   * key may come from any source, since a node ID is its hash.
   */
  public @Nullable PairwiseMac derive(NodeId peer, byte @Nullable [] publicKey) {
    if (publicKey == null) {
      return null;
    }
    try {
      macs.put(peer, new PairwiseMac(context.identity, peer, publicKey));
    } catch (GeneralSecurityException _) {
      context.reject("MALFORMED_PUBLIC_KEY");
      return null;
    }
    return macs.get(peer);
  }
}
