package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A workload identity.
 *
 * @param hosts as declared
 * @param hostIds the host that each name meant when the identity was declared
 * @param lapsedHosts the names whose host has left, or whose scope now excludes the network
 * @param files the owner of its PEM files, as UID:GID; null for no files
 */
public record IdentityView(
    String name,
    String spiffeId,
    String network,
    SortedMap<String, String> selector,
    List<String> hosts,
    SortedMap<String, String> hostIds,
    List<String> lapsedHosts,
    long lifetimeMillis,
    @Nullable String files) {}
