/** The I/O interface for datagrams and links. */
@NullMarked
package io.weft.gossip.transport;

import org.jspecify.annotations.NullMarked;
