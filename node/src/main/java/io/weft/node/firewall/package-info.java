/** Reads the firewall rules of other programs, and predicts whether they pass a packet. */
@NullMarked
package io.weft.node.firewall;

import org.jspecify.annotations.NullMarked;
