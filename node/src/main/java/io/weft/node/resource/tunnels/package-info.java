/** API operations for tunnels. */
@NullMarked
package io.weft.node.resource.tunnels;

import org.jspecify.annotations.NullMarked;
