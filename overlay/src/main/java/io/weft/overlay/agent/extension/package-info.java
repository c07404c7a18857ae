/** Lets a higher module add a controller to a running core. */
@NullMarked
package io.weft.overlay.agent.extension;

import org.jspecify.annotations.NullMarked;
