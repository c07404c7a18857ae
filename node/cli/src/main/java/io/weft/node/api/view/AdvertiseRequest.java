package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Advertises subnets that this host reaches.
 *
 * @param metric the lowest wins among hosts; null for 100
 * @param masquerade null for true
 */
public record AdvertiseRequest(
    String network, List<String> subnets, @Nullable Integer metric, @Nullable Boolean masquerade) {}
