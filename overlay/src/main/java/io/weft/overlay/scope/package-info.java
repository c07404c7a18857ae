/** Limits on what a worker may claim in its records and frames. */
@NullMarked
package io.weft.overlay.scope;

import org.jspecify.annotations.NullMarked;
