/** The DNS wire format. */
@NullMarked
package io.weft.node.dns.wire;

import org.jspecify.annotations.NullMarked;
