/** Tunnel paths and relaying for the {@code kernel} driver (design/forwarding.md). */
@NullMarked
package io.weft.vxlan.path;

import org.jspecify.annotations.NullMarked;
