/** Routes between networks and the outside. */
@NullMarked
package io.weft.node.resource.routes;

import org.jspecify.annotations.NullMarked;
