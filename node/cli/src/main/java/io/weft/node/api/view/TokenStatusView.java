package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A join token without its secret.
 *
 * @param id the token's text up to the first dot
 * @param state "valid", "used", "expired" or "revoked"
 * @param expires ISO 8601
 * @param uses how many nodes may join with it
 * @param usedBy the nodes that joined with it
 * @param role "admin" or "worker"; null if unknown
 * @param limits null for an admin
 */
public record TokenStatusView(
    String id,
    String state,
    String expires,
    int uses,
    List<String> usedBy,
    @Nullable String role,
    @Nullable WorkerLimits limits) {}
