package io.weft.node.api.view;

import java.util.List;

/**
 * A rotation of the tunnel keys that has begun.
 *
 * @param number counts from 1 with each start of the agent; see {@link TunnelKeyView#rotation}
 * @param replaced the keys that this node sends with until each peer has agreed to another
 * @param unlinked names of the peers that no link leads to, or none that has brought keys yet: with
 *     each, new keys are agreed on as soon as there is one
 */
public record TunnelRotationView(
    long number, List<TunnelKeyView> replaced, List<String> unlinked) {}
