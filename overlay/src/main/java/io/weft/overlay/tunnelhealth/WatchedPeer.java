package io.weft.overlay.tunnelhealth;

import io.weft.gossip.MemberState;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Encapsulation;
import java.net.InetAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A peer with a tunnel, as the control plane knows it.
 *
 * @param id its node ID
 * @param name its display name
 * @param address the tunnel's handle in the data plane: the peer's address, or a local alias
 * @param member its membership state
 * @param ready whether frames can be sent: keys are negotiated, or not needed
 * @param fullBytes length of the longest IP packet that a network lets through to it
 * @param probeBytes the length to probe for: above fullBytes while a narrow path holds that down
 * @param encapsulation how frames travel; null: unencrypted VXLAN
 * @param udpPort its port for ESP in UDP
 */
public record WatchedPeer(
    NodeId id,
    String name,
    InetAddress address,
    MemberState member,
    boolean ready,
    int fullBytes,
    int probeBytes,
    @Nullable Encapsulation encapsulation,
    int udpPort,
    SelectedPath path) {

  /** Validates the required components. */
  public WatchedPeer {
    Objects.requireNonNull(address);
  }

  /** Creates a peer that is probed at the packet size in use. */
  public WatchedPeer(
      NodeId id,
      String name,
      InetAddress address,
      MemberState member,
      boolean ready,
      int fullBytes,
      @Nullable Encapsulation encapsulation,
      int udpPort) {
    this(
        id,
        name,
        address,
        member,
        ready,
        fullBytes,
        fullBytes,
        encapsulation,
        udpPort,
        SelectedPath.direct(address));
  }

  public WatchedPeer withPath(SelectedPath next) {
    return new WatchedPeer(
        id, name, address, member, ready, fullBytes, probeBytes, encapsulation, udpPort, next);
  }

  /** Whether the peer is alive or suspect. */
  public boolean present() {
    return member == MemberState.ALIVE || member == MemberState.SUSPECT;
  }
}
