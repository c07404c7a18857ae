/** Joining, leaving, removing and revoking hosts. */
@NullMarked
package io.weft.overlay.agent.hosts;

import org.jspecify.annotations.NullMarked;
