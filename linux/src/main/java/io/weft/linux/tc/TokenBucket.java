package io.weft.linux.tc;

/**
 * The settings of tc-tbf(8).
 *
 * @param burstBytes the bucket's size. A larger GSO packet is segmented; any other is dropped
 * @param queueBytes how much may wait for tokens, unless a child qdisc holds the packets
 */
public record TokenBucket(long bytesPerSecond, int burstBytes, int queueBytes) {}
