/** Which upstream servers to query, in which order and for how long. It does no I/O. */
@NullMarked
package io.weft.node.dns.upstream;

import org.jspecify.annotations.NullMarked;
