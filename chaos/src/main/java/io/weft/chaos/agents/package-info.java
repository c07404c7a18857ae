/** Runs agents on a cluster's hosts, using only the CLI. */
@NullMarked
package io.weft.chaos.agents;

import org.jspecify.annotations.NullMarked;
