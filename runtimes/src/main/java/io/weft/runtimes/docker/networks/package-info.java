/** Keeps the engine's networks and Weft's in step. */
@NullMarked
package io.weft.runtimes.docker.networks;

import org.jspecify.annotations.NullMarked;
