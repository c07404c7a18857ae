package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Declares a workload identity.
 *
 * @param hosts names, IDs, or "role=admin" for all admins
 * @param lifetimeMillis of each certificate; null for a day
 * @param files the owner of its PEM files, as UID or UID:GID; null for no files
 * @param replace whether it may replace an identity of the same name
 */
public record IdentityRequest(
    String name,
    String network,
    SortedMap<String, String> selector,
    List<String> hosts,
    @Nullable Long lifetimeMillis,
    @Nullable String files,
    @Nullable Boolean replace) {}
