/** Collects the agent's problems for status, doctor, the log, metrics and the dashboard. */
@NullMarked
package io.weft.node.health;

import org.jspecify.annotations.NullMarked;
