package io.weft.overlay.planner;

import io.weft.gossip.MemberState;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Another member, as the planner needs to know it.
 *
 * @param generation rises with each start of its process, and is about the milliseconds since 1970
 *     at that time
 * @param host its record; the last one known also while it is held failed, for as long as {@code
 *     keys} holds associations (see {@link PeerKeys}); null when none was ever seen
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

  /** Whether it is alive, or only suspected. */
  boolean present() {
    return state == MemberState.ALIVE || state == MemberState.SUSPECT;
  }

  /** Whether frames go to its endpoints. */
  boolean carries() {
    return present() || (state == MemberState.FAILED && keys.outbound() != null);
  }
}
