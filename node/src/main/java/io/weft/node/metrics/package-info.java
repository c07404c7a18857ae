/** Prometheus metrics. */
@NullMarked
package io.weft.node.metrics;

import org.jspecify.annotations.NullMarked;
