package io.weft.overlay.agent.query;

import io.weft.overlay.agent.control.TunnelRotation;
import io.weft.overlay.agent.hosts.RotationScheduler;
import io.weft.overlay.agent.keys.KeyRotationController;
import io.weft.overlay.agent.keys.KeyringController;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeId;
import io.weft.security.tunnel.TunnelKeyStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gossip and tunnel keys, and pending rotations. */
public interface KeyQueries extends ClusterQueries {
  /** The gossip keys that this host holds. */
  default HostRecord.HeldKeys gossipKeys() {
    return source().get(KeyringController.class).held();
  }

  /** The hosts that the rotation of the gossip key waits for, as this host sees it, by id. */
  default List<NodeId> rotationWaitsFor() {
    return source().get(KeyRotationController.class).behind().stream()
        .map(KeyRotationController.Behind::id)
        .toList();
  }

  /** The state of the tunnel keys of each peer. */
  default List<TunnelKeyStatus> tunnelKeys() {
    return source().get(TunnelController.class).statuses();
  }

  /** The peers that a tunnel key rotation would have to cover if it began now. */
  default TunnelRotation nextTunnelRotation() {
    return source().get(TunnelController.class).nextRotation(registry());
  }

  default boolean caRotationPending() {
    return source().get(RotationScheduler.class).caPending();
  }

  default boolean gossipRotationPending() {
    return source().get(RotationScheduler.class).gossipPending();
  }

  default @Nullable String caRotationBlocker() {
    return source().get(RotationScheduler.class).caBlocker();
  }
}
