/** Consistency checks of address management, as a pure function. */
@NullMarked
package io.weft.overlay.check;

import org.jspecify.annotations.NullMarked;
