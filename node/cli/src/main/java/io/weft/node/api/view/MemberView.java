package io.weft.node.api.view;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A cluster member as this node sees it.
 *
 * @param state "alive", "suspect", "failed" or "left"
 * @param rttMillis the lower of the last two measurements; -1 if there are none
 * @param degraded why it is only partly reachable, such as by TCP alone; otherwise null
 * @param role "admin" or "worker"; null if unknown
 * @param limits null for an admin
 */
public record MemberView(
    String id,
    String name,
    String address,
    String state,
    long incarnation,
    long generation,
    long version,
    double rttMillis,
    SortedMap<String, String> labels,
    @Nullable String degraded,
    @Nullable String role,
    @Nullable WorkerLimits limits) {}
