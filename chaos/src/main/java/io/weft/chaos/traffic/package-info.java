/** Endpoints that talk to each other without end, by sockets in their network namespaces. */
@NullMarked
package io.weft.chaos.traffic;

import org.jspecify.annotations.NullMarked;
