/**
 * Linearizability checking (Herlihy and Wing, ACM TOPLAS 12(3), 1990). The property is
 * compositional, so each key is checked separately.
 */
@NullMarked
package io.weft.simulator.checker.linear;

import org.jspecify.annotations.NullMarked;
