/** The interface between the agent and the adapters of container runtimes. */
@NullMarked
package io.weft.node.runtime;

import org.jspecify.annotations.NullMarked;
