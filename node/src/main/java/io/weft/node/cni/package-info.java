/** The agent's side of the CNI and netavark plugins, whose executable only forwards each call. */
@NullMarked
package io.weft.node.cni;

import org.jspecify.annotations.NullMarked;
