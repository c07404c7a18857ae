/** Follows changes in the network between the hosts: its MTU, and the protocols that it passes. */
@NullMarked
package io.weft.overlay.agent.underlay;

import org.jspecify.annotations.NullMarked;
