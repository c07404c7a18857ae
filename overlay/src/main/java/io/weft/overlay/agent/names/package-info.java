/** Which hosts' names resolve. */
@NullMarked
package io.weft.overlay.agent.names;

import org.jspecify.annotations.NullMarked;
