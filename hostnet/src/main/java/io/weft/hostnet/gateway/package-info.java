/** Routed paths between endpoints and their host: outbound NAT and exposed networks. */
@NullMarked
package io.weft.hostnet.gateway;

import org.jspecify.annotations.NullMarked;
