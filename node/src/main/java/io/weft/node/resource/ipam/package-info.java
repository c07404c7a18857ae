/** API operations for IPAM. */
@NullMarked
package io.weft.node.resource.ipam;

import org.jspecify.annotations.NullMarked;
