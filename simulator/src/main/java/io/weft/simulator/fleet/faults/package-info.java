/** Injects faults into the fleet. */
@NullMarked
package io.weft.simulator.fleet.faults;

import org.jspecify.annotations.NullMarked;
