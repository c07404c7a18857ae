/** API operations for events. */
@NullMarked
package io.weft.node.resource.events;

import org.jspecify.annotations.NullMarked;
