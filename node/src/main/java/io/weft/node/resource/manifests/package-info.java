/** Applies, compares and exports manifests. */
@NullMarked
package io.weft.node.resource.manifests;

import org.jspecify.annotations.NullMarked;
