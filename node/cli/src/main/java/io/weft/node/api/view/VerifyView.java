package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A verification's results so far.
 *
 * @param ok whether it is done and no check failed
 * @param running the name of the check in progress
 * @param hosts the names of the selected hosts
 */
public record VerifyView(
    String id,
    boolean done,
    boolean ok,
    @Nullable String running,
    List<String> hosts,
    int clusterHosts,
    List<VerifyCheckView> checks) {}
