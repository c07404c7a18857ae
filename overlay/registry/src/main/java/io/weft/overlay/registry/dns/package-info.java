/** Custom DNS records and forwarded zones. */
@NullMarked
package io.weft.overlay.registry.dns;

import org.jspecify.annotations.NullMarked;
