/** API operations for host status. */
@NullMarked
package io.weft.node.resource.status;

import org.jspecify.annotations.NullMarked;
