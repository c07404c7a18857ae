package io.weft.overlay.agent.control;

import java.net.InetAddress;
import java.util.Set;

/** A report from the data plane about the use of tunnels. Peers are tunnel addresses. */
public sealed interface TrafficInput extends HostInput {
  /** A frame is held until this peer has an outbound key. Repeated while frames keep coming. */
  record Demand(InetAddress peer) implements TrafficInput {}

  /** These tunnels carried frames other than probes since the last report, about a second ago. */
  record Active(Set<InetAddress> peers) implements TrafficInput {}
}
