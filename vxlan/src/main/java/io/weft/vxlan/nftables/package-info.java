/** The kernel's packet filter, nf_tables, spoken to by netlink. */
@NullMarked
package io.weft.vxlan.nftables;

import org.jspecify.annotations.NullMarked;
