/** Reads the packets that the policy tables sample. */
@NullMarked
package io.weft.vxlan.flow;

import org.jspecify.annotations.NullMarked;
