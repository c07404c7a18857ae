/** The types that both drivers use to relay ESP packets and to exchange packets with the agent. */
@NullMarked
package io.weft.vxlan.relay;

import org.jspecify.annotations.NullMarked;
