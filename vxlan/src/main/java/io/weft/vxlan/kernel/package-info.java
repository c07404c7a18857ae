/** The interface to the kernel's network configuration, and its netlink implementation. */
@NullMarked
package io.weft.vxlan.kernel;

import org.jspecify.annotations.NullMarked;
