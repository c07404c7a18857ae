/** Continuous traffic between endpoints, from sockets in their network namespaces. */
@NullMarked
package io.weft.chaos.traffic;

import org.jspecify.annotations.NullMarked;
