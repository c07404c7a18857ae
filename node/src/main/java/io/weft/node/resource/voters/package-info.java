/** API operations for voters. */
@NullMarked
package io.weft.node.resource.voters;

import org.jspecify.annotations.NullMarked;
