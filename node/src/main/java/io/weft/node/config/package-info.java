/** Resolves the agent's configuration, underlay address and seeds. */
@NullMarked
package io.weft.node.config;

import org.jspecify.annotations.NullMarked;
