/**
 * Operation histories in JSON Lines. The simulator and the chaos suite share the format and its
 * checkers, and independent checkers can read it.
 */
@NullMarked
package io.weft.simulator.history;

import org.jspecify.annotations.NullMarked;
