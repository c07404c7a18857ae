package io.weft.overlay.planner;

import io.weft.gossip.MemberState;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The planner's view of another member.
 *
 * @param generation increases with each start of its agent; roughly that start's Unix time in
 *     milliseconds
 * @param host its record; the last known one while it is failed, for as long as {@code keys} holds
 *     associations (see {@link PeerKeys}); null when none was ever seen
 * @param keys the security associations between it and this host
 * @param alias the tunnel's handle, if another host has the peer's address
 * @param inherited whether the kernel may still have the previous agent's tunnel to it
 * @param scope null for an admin
 * @param idle whether its tunnel is closed until a frame needs it
 * @param released whether the registry lists it as left
 */
public record PlannedPeer(
    NodeId id,
    MemberState state,
    long generation,
    @Nullable HostRecord host,
    PeerKeys keys,
    @Nullable InetAddress alias,
    TunnelPath path,
    boolean inherited,
    @Nullable WorkerScope scope,
    boolean idle,
    boolean released) {
  /** A peer that is reached at its own address. */
  public PlannedPeer(
      NodeId id, MemberState state, long generation, @Nullable HostRecord host, PeerKeys keys) {
    this(id, state, generation, host, keys, null, TunnelPath.HOME, false, null, false, false);
  }

  /** The address that stands for the peer in the data plane. */
  InetAddress handle(HostRecord record) {
    return alias != null ? alias : record.vtep();
  }

  /** Whether the peer is alive or suspect. */
  boolean present() {
    return state == MemberState.ALIVE || state == MemberState.SUSPECT;
  }

  /** Whether frames are forwarded to the peer's endpoints. */
  boolean carries() {
    return present() || (state == MemberState.FAILED && keys.outbound() != null);
  }
}
