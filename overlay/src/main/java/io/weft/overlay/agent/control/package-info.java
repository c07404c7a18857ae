/** The controller interface, and the inputs, signals and effects of a step. */
@NullMarked
package io.weft.overlay.agent.control;

import org.jspecify.annotations.NullMarked;
