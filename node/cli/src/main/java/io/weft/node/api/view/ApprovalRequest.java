package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Approvals to grant or withdraw.
 *
 * @param routes each as {@code NETWORK=CIDR}
 * @param gateway a region
 */
public record ApprovalRequest(@Nullable List<String> routes, @Nullable String gateway) {}
