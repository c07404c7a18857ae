/** Reads the packets that the policy tables sample. */
@NullMarked
package io.weft.hostnet.flow;

import org.jspecify.annotations.NullMarked;
