/** Checks the invariants during and after a run. */
@NullMarked
package io.weft.simulator.fleet.checks;

import org.jspecify.annotations.NullMarked;
