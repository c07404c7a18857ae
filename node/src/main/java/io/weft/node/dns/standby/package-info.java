/** The resolver that serves while no agent does. */
@NullMarked
package io.weft.node.dns.standby;

import org.jspecify.annotations.NullMarked;
