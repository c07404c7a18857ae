package io.weft.node.api.view;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One member of the cluster as this node sees it.
 *
 * @param state "alive", "suspect", "failed" or "left"
 * @param rttMillis the lesser of the last two round trips that this node measured; -1 when it did
 *     not yet (what it estimates between others, {@code weft rtt} tells)
 * @param degraded why it is not well although it is there (only TCP reaches it); else null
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
    @Nullable String degraded) {}
