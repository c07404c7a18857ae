/** Turns a live cluster into a scenario. */
@NullMarked
package io.weft.simulator.snapshot;

import org.jspecify.annotations.NullMarked;
