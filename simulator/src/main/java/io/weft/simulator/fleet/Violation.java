package io.weft.simulator.fleet;

import io.weft.security.PublicApi;

/**
 * A violated invariant.
 *
 * @param invariant its number, such as {@code INV-IPAM-1}
 * @param atNanos virtual time since the run began
 * @param detail a human-readable description
 */
@PublicApi
public record Violation(String invariant, long atNanos, String detail) {}
