/** Finds and selects the path of each tunnel, and sets up relays (design/paths.md). */
@NullMarked
package io.weft.overlay.agent.paths;

import org.jspecify.annotations.NullMarked;
