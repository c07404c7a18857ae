/** Security associations with peers. */
@NullMarked
package io.weft.overlay.agent.tunnels;

import org.jspecify.annotations.NullMarked;
