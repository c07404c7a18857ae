/** A netlink client for nf_tables, the kernel's packet filter. */
@NullMarked
package io.weft.linux.nftables;

import org.jspecify.annotations.NullMarked;
