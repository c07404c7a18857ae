/** Selects the voters and runs the local Raft engine. */
@NullMarked
package io.weft.overlay.agent.voters;

import org.jspecify.annotations.NullMarked;
