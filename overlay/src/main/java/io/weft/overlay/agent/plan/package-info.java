/** Computes the data plane's desired state. */
@NullMarked
package io.weft.overlay.agent.plan;

import org.jspecify.annotations.NullMarked;
