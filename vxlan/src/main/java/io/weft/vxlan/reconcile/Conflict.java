package io.weft.vxlan.reconcile;

/**
 * A device with a name of Weft's that is not Weft's.
 *
 * @param text a one-line message that includes the remedy
 */
public record Conflict(String device, String text) {}
