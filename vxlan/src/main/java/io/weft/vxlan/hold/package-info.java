/** Holds the {@code kernel} driver's frames until their tunnel has keys. */
@NullMarked
package io.weft.vxlan.hold;

import org.jspecify.annotations.NullMarked;
