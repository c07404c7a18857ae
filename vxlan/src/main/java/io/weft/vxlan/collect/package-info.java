/** Immutable snapshots that are cheap to update and to compare. */
@NullMarked
package io.weft.vxlan.collect;

import org.jspecify.annotations.NullMarked;
