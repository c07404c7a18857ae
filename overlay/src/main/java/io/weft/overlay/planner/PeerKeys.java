package io.weft.overlay.planner;

import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The security associations with one peer.
 *
 * <p>A removed SA must never be reinstalled: the kernel would restart its sequence numbers, which
 * reuses nonces and resets the replay window (INV-SEC-2). A tunnel therefore stays in the plan
 * while it has SAs, even if the peer has failed. The SAs are omitted as soon as the peer's tunnel
 * address changes.
 *
 * @param madeFor the peer's tunnel address at the time of the exchange; null without SAs
 */
public record PeerKeys(
    @Nullable InetAddress madeFor,
    List<SecurityAssociation> inbound,
    @Nullable SecurityAssociation outbound) {

  /** No association yet. */
  public static final PeerKeys NONE = new PeerKeys(null, List.of(), null);

  /** Copies the list. */
  public PeerKeys {
    inbound = List.copyOf(inbound);
  }

  /** Whether there are no security associations. */
  public boolean isEmpty() {
    return inbound.isEmpty() && outbound == null;
  }
}
