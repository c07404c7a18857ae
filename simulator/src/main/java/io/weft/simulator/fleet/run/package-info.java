/** Runs a scenario: the workload, faults and checks on one fleet. */
@NullMarked
package io.weft.simulator.fleet.run;

import org.jspecify.annotations.NullMarked;
