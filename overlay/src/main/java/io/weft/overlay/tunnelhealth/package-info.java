/** Checks whether tunnels carry frames, with probes that take the same path as user traffic. */
@NullMarked
package io.weft.overlay.tunnelhealth;

import org.jspecify.annotations.NullMarked;
