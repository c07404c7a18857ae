/** API operations for policies. */
@NullMarked
package io.weft.node.resource.policies;

import org.jspecify.annotations.NullMarked;
