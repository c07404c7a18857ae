/**
 * Network coordinates, which estimate the round-trip time between any two nodes without a direct
 * measurement.
 */
@NullMarked
package io.weft.gossip.coordinate;

import org.jspecify.annotations.NullMarked;
