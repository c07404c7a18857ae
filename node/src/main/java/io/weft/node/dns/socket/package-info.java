/** The sockets and nftables tables in the clients' namespaces. */
@NullMarked
package io.weft.node.dns.socket;

import org.jspecify.annotations.NullMarked;
