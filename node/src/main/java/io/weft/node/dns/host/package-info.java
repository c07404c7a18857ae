/** DNS for the host itself, and its probes of other hosts. */
@NullMarked
package io.weft.node.dns.host;

import org.jspecify.annotations.NullMarked;
