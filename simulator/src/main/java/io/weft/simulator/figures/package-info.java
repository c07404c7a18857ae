/** Summary statistics. */
@NullMarked
package io.weft.simulator.figures;

import org.jspecify.annotations.NullMarked;
