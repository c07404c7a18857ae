/** The kernel's packet filter, nf_tables, spoken to by netlink. */
@NullMarked
package io.weft.linux.nftables;

import org.jspecify.annotations.NullMarked;
