package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * A join token to create, valid for {@code uses} joins.
 *
 * @param role "admin" or "worker"; by default "worker" if there are limits, and otherwise "admin"
 */
public record TokenRequest(
    long ttlMillis, int uses, @Nullable String role, @Nullable WorkerLimits limits) {}
