package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * The rotations that revocations still call for.
 *
 * @param ca whether a CA that a revoked host may know is still trusted
 * @param gossip whether a gossip key that a revoked host may know is still accepted
 * @param blocker why the CA rotation cannot proceed, if it cannot
 */
public record PendingRotationsView(boolean ca, boolean gossip, @Nullable String blocker) {}
