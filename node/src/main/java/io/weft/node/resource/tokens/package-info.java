/** API operations for tokens. */
@NullMarked
package io.weft.node.resource.tokens;

import org.jspecify.annotations.NullMarked;
