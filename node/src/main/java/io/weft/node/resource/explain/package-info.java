/**
 * Connectivity diagnosis. {@link io.weft.node.resource.explain.PathWalk} orders the checks, and
 * each runs on the host that it concerns.
 */
@NullMarked
package io.weft.node.resource.explain;

import org.jspecify.annotations.NullMarked;
