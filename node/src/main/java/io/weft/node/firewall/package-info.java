/** Predicts from the rules of other programs whether the host's firewall passes a packet. */
@NullMarked
package io.weft.node.firewall;

import org.jspecify.annotations.NullMarked;
