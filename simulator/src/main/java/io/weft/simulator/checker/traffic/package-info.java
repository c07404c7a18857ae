/** Judges what became of the frames that endpoints sent, and what was heard on the wires. */
@NullMarked
package io.weft.simulator.checker.traffic;

import org.jspecify.annotations.NullMarked;
