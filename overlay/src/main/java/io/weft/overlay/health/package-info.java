/** Derives a host's health from the state of its cores. No I/O. */
@NullMarked
package io.weft.overlay.health;

import org.jspecify.annotations.NullMarked;
