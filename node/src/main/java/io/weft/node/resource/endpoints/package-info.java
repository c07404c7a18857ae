/** API operations for endpoints. */
@NullMarked
package io.weft.node.resource.endpoints;

import org.jspecify.annotations.NullMarked;
