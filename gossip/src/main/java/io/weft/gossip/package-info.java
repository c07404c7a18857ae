/**
 * SWIM membership and incrementally replicated, versioned records. This package has the shared
 * value types, and {@code embed} has the entry point. Of the other packages, only the types marked
 * {@link io.weft.security.PublicApi} are stable.
 */
@NullMarked
@PublicApi
package io.weft.gossip;

import io.weft.security.PublicApi;
import org.jspecify.annotations.NullMarked;
