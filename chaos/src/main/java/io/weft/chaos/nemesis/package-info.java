/** Externally injected faults, each of which verifies its injection and removal. */
@NullMarked
package io.weft.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
