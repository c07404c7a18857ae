package io.weft.node.firewall;

/** A rule that drops a packet or, if not {@code certain}, may drop it. */
public record Drop(String rule, boolean certain) {}
