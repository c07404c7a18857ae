/** API operations for keys. */
@NullMarked
package io.weft.node.resource.keys;

import org.jspecify.annotations.NullMarked;
