package io.weft.simulator.scenario;

/**
 * Overrides the network between two locations.
 *
 * @param a a region or host name; equal to {@code b} for paths within a region
 * @param oneWay apply only from {@code a} to {@code b}
 * @param network the complete specification, not a delta
 */
public record LinkSpec(String a, String b, boolean oneWay, NetworkSpec network) {}
