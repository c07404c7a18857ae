/**
 * SWIM membership and incrementally replicated, versioned records. This package has the shared
 * value types. The protocol is in {@code core}, connection management in {@code link}, encoding in
 * {@code wire} and I/O in {@code transport}.
 */
@NullMarked
@PublicApi
package io.weft.gossip;

import io.weft.security.PublicApi;
import org.jspecify.annotations.NullMarked;
