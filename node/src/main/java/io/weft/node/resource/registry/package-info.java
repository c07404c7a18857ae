/** API operations for the registry. */
@NullMarked
package io.weft.node.resource.registry;

import org.jspecify.annotations.NullMarked;
