/** Runs a simulator scenario on real agents, and compares the two runs. */
@NullMarked
package io.weft.chaos.scenario;

import org.jspecify.annotations.NullMarked;
