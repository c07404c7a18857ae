/** API operations for members. */
@NullMarked
package io.weft.node.resource.members;

import org.jspecify.annotations.NullMarked;
