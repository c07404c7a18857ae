/**
 * Simulates a cluster's control plane in virtual time: the production cores and Raft engine, models
 * of disk, network and kernel, and invariant checkers.
 */
@NullMarked
package io.weft.simulator.fleet;

import org.jspecify.annotations.NullMarked;
