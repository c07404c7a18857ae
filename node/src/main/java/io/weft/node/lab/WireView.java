package io.weft.node.lab;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What {@code weft lab wire} has heard between the hosts of a lab.
 *
 * @param packets how many of each kind: gossip, links, esp, esp-in-udp, vxlan-in-clear, other
 * @param found how many hold the bytes that were looked for; null when none were
 * @param foundIn the same by kind
 * @param missed how many frames came too fast to be heard; a packet is two, coming and going
 */
public record WireView(
    double seconds,
    SortedMap<String, Long> packets,
    @Nullable Long found,
    SortedMap<String, Long> foundIn,
    long missed) {}
