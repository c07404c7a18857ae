/** DNS records as a pure function of networks and endpoints. */
@NullMarked
package io.weft.overlay.dns;

import org.jspecify.annotations.NullMarked;
