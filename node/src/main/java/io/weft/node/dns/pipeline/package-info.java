/** The path of a query, from its bytes to its response. It does no I/O. */
@NullMarked
package io.weft.node.dns.pipeline;

import org.jspecify.annotations.NullMarked;
