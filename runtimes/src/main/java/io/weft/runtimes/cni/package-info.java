/** The agent's side of the CNI and netavark plugins, whose executable only forwards each call. */
@NullMarked
package io.weft.runtimes.cni;

import org.jspecify.annotations.NullMarked;
