package io.weft.overlay.agent.control;

import io.weft.security.identity.NodeId;
import io.weft.security.tunnel.TunnelKeyStatus;
import java.util.List;

/**
 * The peers that a rotation of this host's tunnel keys must cover.
 *
 * @param number the rotation is complete for a peer once {@link TunnelKeyStatus#rotation} reaches
 *     this number
 * @param replaced the key status of the peers that have keys and a link
 * @param unlinked the others that have not left: frames may pass under former keys, even those of a
 *     former run, until there is a link over which keys have been agreed on
 */
public record TunnelRotation(long number, List<TunnelKeyStatus> replaced, List<NodeId> unlinked) {}
