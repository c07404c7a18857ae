/** Minimizes failing scenarios. */
@NullMarked
package io.weft.simulator.shrink;

import org.jspecify.annotations.NullMarked;
