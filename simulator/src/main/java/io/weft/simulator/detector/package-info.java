/**
 * Failure detector experiments modelled on Lifeguard's (Dadgar, Phillips and Currey 2017, section
 * V).
 */
@NullMarked
package io.weft.simulator.detector;

import org.jspecify.annotations.NullMarked;
