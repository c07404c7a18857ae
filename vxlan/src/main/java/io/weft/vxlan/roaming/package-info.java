/** Observes where a peer's authentic packets come from (design/paths.md). */
@NullMarked
package io.weft.vxlan.roaming;

import org.jspecify.annotations.NullMarked;
