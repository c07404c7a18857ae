/** Domain rules: which names a client may resolve, and which addresses an answer opens. */
@NullMarked
package io.weft.node.dns.rules;

import org.jspecify.annotations.NullMarked;
