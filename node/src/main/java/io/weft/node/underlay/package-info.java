/**
 * Watches the host for changes after the agent has started, and keeps its settings fit for Weft.
 */
@NullMarked
package io.weft.node.underlay;

import org.jspecify.annotations.NullMarked;
