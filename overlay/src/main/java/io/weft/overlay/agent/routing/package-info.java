/** The graph of hosts that reach each other directly, and routes over it. */
@NullMarked
package io.weft.overlay.agent.routing;

import org.jspecify.annotations.NullMarked;
