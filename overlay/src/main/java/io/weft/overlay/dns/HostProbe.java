package io.weft.overlay.dns;

import io.weft.security.identity.NodeId;
import java.net.InetAddress;

/** A check of a peer's data plane that does not need the peer's agent. */
public sealed interface HostProbe {
  NodeId host();

  /** Pings one of the peer's endpoints from a local endpoint's namespace. */
  record Ping(NodeId host, String netns, InetAddress target) implements HostProbe {}

  /** Checks that the peer's kernel responds on the control port and that its ESP port is open. */
  record Ports(NodeId host, InetAddress address, int controlPort, int espPort)
      implements HostProbe {}
}
