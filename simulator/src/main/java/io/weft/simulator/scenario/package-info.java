/** The scenario model: hosts, workload, faults and expectations. */
@NullMarked
package io.weft.simulator.scenario;

import org.jspecify.annotations.NullMarked;
