package io.weft.node.api.view;

/**
 * The kernel's counters of one container's network namespace, since that was created.
 *
 * @param name the name of its endpoint; the first in alphabetical order if it has several
 * @param id the first 12 digits of that endpoint's ID
 * @param sentSegments TCP segments sent, without retransmissions
 * @param rxDropped incoming packets that its interfaces dropped
 * @param txDropped outgoing packets that its interfaces dropped
 */
public record ContainerStatsView(
    String name,
    String id,
    long sentSegments,
    long retransmittedSegments,
    long rxDropped,
    long txDropped) {}
