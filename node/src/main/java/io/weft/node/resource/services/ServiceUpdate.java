package io.weft.node.resource.services;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes to a load-balanced service.
 *
 * @param selector null keeps it
 * @param options by their keys in a manifest; commas separate a list's items, and an empty value
 *     restores the default
 */
public record ServiceUpdate(
    @Nullable SortedMap<String, String> selector, SortedMap<String, String> options) {}
