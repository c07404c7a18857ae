/** Enforces containers' bandwidth limits. */
@NullMarked
package io.weft.hostnet.bandwidth;

import org.jspecify.annotations.NullMarked;
