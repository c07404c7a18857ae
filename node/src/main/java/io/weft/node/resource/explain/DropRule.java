package io.weft.node.resource.explain;

/**
 * A firewall rule or chain policy that drops packets.
 *
 * @param packets its counter; -1 if it has none
 */
record DropRule(String text, long packets) {}
