package io.weft.simulator.network;

/**
 * A directed path's behaviour without faults.
 *
 * @param medianMicros median latency
 * @param p99Micros 99th percentile latency
 * @param loss the datagram loss rate; on links, loss becomes delay
 * @param duplicate the fraction of datagrams duplicated
 * @param reorder the fraction of datagrams delayed
 * @param bitsPerSecond 0 for unlimited
 * @param mtu the largest IP packet
 */
public record PathProfile(
    long medianMicros,
    long p99Micros,
    double loss,
    double duplicate,
    double reorder,
    long bitsPerSecond,
    int mtu) {}
