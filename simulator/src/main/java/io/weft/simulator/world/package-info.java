/** The simulation kernel: an event queue, named random streams and the trace hash. */
@NullMarked
package io.weft.simulator.world;

import org.jspecify.annotations.NullMarked;
