package io.weft.vxlan.reconcile;

/**
 * A foreign device that has one of Weft's device names.
 *
 * @param text a one-line message that includes the remedy
 */
public record Conflict(String device, String text) {}
