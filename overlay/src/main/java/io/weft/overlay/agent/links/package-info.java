/** Authenticated links to peers. */
@NullMarked
package io.weft.overlay.agent.links;

import org.jspecify.annotations.NullMarked;
