package io.weft.overlay.planner;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;

/** An inconsistency in the planner's inputs, for logs and {@code weft explain}. */
public sealed interface Finding {

  /** A host claims an address of a block that the registry leases to another; it is ignored. */
  record ForeignClaim(NodeId claimant, String endpointId, IpAddress ip, NodeId holder, long fence)
      implements Finding {}

  /** Two endpoints of one network claim one address; the loser's claim is ignored. */
  record AddressConflict(
      String networkId,
      IpAddress ip,
      NodeId winner,
      String winnerEndpoint,
      NodeId loser,
      String loserEndpoint)
      implements Finding {}

  /** An address that lies outside its network's subnets; it is ignored. */
  record OutsideNetwork(NodeId claimant, String endpointId, IpAddress ip) implements Finding {}

  /**
   * A local endpoint's network is missing from the replica, for example just after startup. The
   * network is then planned from the endpoint's record.
   *
   * @param kept false if the network was omitted because another one now has its VNI
   */
  record UnknownNetwork(String networkId, int vni, boolean kept) implements Finding {}

  /** A member has endpoints but no usable host record yet, so that no tunnel leads to it. */
  record NoTunnelAddress(NodeId peer) implements Finding {}

  /** A member's tunnel address has changed, so its SAs are omitted and must be renegotiated. */
  record StaleKeys(NodeId peer) implements Finding {}

  /** A host's tunnel MTU is below the minimum for a network, whose MTU cannot be lowered to fit. */
  record MtuTooSmall(String networkId, int innerMtu) implements Finding {}

  /** Two endpoints of one network have one MAC; only the winner is reachable. */
  record MacConflict(
      String networkId,
      MacAddress mac,
      NodeId winner,
      String winnerEndpoint,
      NodeId loser,
      String loserEndpoint)
      implements Finding {}

  /**
   * Two members say that their tunnels end at one address, as after a host was wiped and came back
   * under a new identity. The loser has no tunnel; its keys are to be dropped permanently.
   */
  record SharedTunnelAddress(InetAddress vtep, NodeId winner, NodeId loser) implements Finding {}
}
