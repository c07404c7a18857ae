/** Timeouts that allow for CPU starvation. */
@NullMarked
package io.weft.overlay.time;

import org.jspecify.annotations.NullMarked;
