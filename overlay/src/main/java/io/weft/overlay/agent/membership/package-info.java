/** Gossip membership, user events and NAT detection. */
@NullMarked
package io.weft.overlay.agent.membership;

import org.jspecify.annotations.NullMarked;
