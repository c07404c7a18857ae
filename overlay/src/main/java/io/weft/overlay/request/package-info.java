/** How the control plane responds to a request. */
@NullMarked
package io.weft.overlay.request;

import org.jspecify.annotations.NullMarked;
