/** Acts on the labels that define services and discovery targets. */
@NullMarked
package io.weft.overlay.agent.labels;

import org.jspecify.annotations.NullMarked;
