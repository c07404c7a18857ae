/** The DNS server that the agent runs at 127.0.0.11 in the namespaces of endpoints. */
@NullMarked
package io.weft.node.dns;

import org.jspecify.annotations.NullMarked;
