/** Replicates the registry and proposes commands to it. */
@NullMarked
package io.weft.overlay.agent.replication;

import org.jspecify.annotations.NullMarked;
