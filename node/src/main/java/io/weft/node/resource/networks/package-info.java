/** API operations for networks. */
@NullMarked
package io.weft.node.resource.networks;

import org.jspecify.annotations.NullMarked;
