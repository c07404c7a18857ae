/** Pairwise negotiation and lossless rotation of tunnel keys. */
@NullMarked
package io.weft.security.tunnel;

import org.jspecify.annotations.NullMarked;
