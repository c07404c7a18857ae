/** What the Docker driver needs from the agent. */
@NullMarked
package io.weft.runtimes.docker.agent;

import org.jspecify.annotations.NullMarked;
