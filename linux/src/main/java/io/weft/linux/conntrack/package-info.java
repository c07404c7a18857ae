/** The kernel's connection tracking table. Numbers are from {@code nfnetlink_conntrack.h}. */
@NullMarked
package io.weft.linux.conntrack;

import org.jspecify.annotations.NullMarked;
