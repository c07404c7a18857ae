/** API operations for hosts. */
@NullMarked
package io.weft.node.resource.hosts;

import org.jspecify.annotations.NullMarked;
