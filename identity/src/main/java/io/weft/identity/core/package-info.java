/** Decides which certificates a host holds and signs. It has no I/O, and runs in the simulator. */
@NullMarked
package io.weft.identity.core;

import org.jspecify.annotations.NullMarked;
