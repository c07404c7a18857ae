package io.weft.overlay.agent.underlay;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** An observation by the agent about the host or its underlay. */
public sealed interface UnderlayInput extends HostInput {

  /** The underlay interface now leaves room for overlay packets of this size. */
  record LinkMtu(int innerMtu) implements UnderlayInput {}

  /** The previous agent had lowered the tunnel MTU to this because of a narrow path. */
  record FormerMtu(int innerMtu) implements UnderlayInput {}

  /** The previous agent had these peers' tunnels off their default paths. */
  record FormerDetours(List<NodeId> peers) implements UnderlayInput {}

  /** The ESP socket is bound to this address, which may differ from the advertised one. */
  record Bound(InetAddress address) implements UnderlayInput {}

  /** The probe results of all tunnels, about once a second. */
  record Paths(List<PathStatus> statuses) implements UnderlayInput {}

  /** The tunnels whose authentic frames come from an unadvertised address, by handle. */
  record FrameSources(Map<InetAddress, PeerAddress> sources) implements UnderlayInput {}

  /** Addresses that the seed names did not resolve to before. */
  record NewSeeds(List<PeerAddress> addresses) implements UnderlayInput {}
}
