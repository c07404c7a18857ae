/** How containers reach the outside, and how their ports are published. */
@NullMarked
package io.weft.runtimes.docker.outbound;

import org.jspecify.annotations.NullMarked;
