/** The simulated network: loss, latency, NAT, stalled links and partitions. */
@NullMarked
package io.weft.simulator.network;

import org.jspecify.annotations.NullMarked;
