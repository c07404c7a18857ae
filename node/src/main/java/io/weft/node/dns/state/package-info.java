/** The published state, and each namespace's view of it. */
@NullMarked
package io.weft.node.dns.state;

import org.jspecify.annotations.NullMarked;
