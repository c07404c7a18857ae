/** The client of Docker's API, and the formats of its networks and options. */
@NullMarked
package io.weft.runtimes.docker.engine;

import org.jspecify.annotations.NullMarked;
