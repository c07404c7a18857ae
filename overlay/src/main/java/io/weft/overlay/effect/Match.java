package io.weft.overlay.effect;

import io.weft.overlay.registry.ResourceId;

/**
 * How many endpoints one selector or name of a resource matches.
 *
 * @param role its place in the resource: select, from, to, split, target or name
 * @param partial whether more may match, by labels or records that have not reached this host
 */
public record Match(
    ResourceId resource, String role, String selector, int endpoints, boolean partial) {}
