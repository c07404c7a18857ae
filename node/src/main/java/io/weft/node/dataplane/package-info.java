/** The threads that program the kernel and monitor tunnels. */
@NullMarked
package io.weft.node.dataplane;

import org.jspecify.annotations.NullMarked;
