/**
 * Simulates the production gossip and link cores on many hosts, with scheduled faults and a global
 * observer.
 */
@NullMarked
package io.weft.simulator.gossip;

import org.jspecify.annotations.NullMarked;
