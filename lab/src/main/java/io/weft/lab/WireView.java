package io.weft.lab;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code weft lab wire}.
 *
 * @param packets counts by kind: gossip, links, esp, esp-in-udp, vxlan-in-clear, other
 * @param found packets that contain the pattern; null without a search
 * @param foundIn the same by kind
 * @param missed frames that the capture dropped; each packet appears as two frames
 */
public record WireView(
    double seconds,
    SortedMap<String, Long> packets,
    @Nullable Long found,
    SortedMap<String, Long> foundIn,
    long missed) {}
