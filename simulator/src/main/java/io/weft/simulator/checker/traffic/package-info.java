/** Checkers for endpoint traffic and underlay captures. */
@NullMarked
package io.weft.simulator.checker.traffic;

import org.jspecify.annotations.NullMarked;
