/** Requests between agents, over their authenticated links. */
@NullMarked
package io.weft.overlay.agent.rpc;

import org.jspecify.annotations.NullMarked;
