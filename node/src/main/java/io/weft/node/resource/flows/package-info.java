/** Observed connections, and the policies that would allow them. */
@NullMarked
package io.weft.node.resource.flows;

import org.jspecify.annotations.NullMarked;
