/** The gossip records of hosts and endpoints. */
@NullMarked
package io.weft.overlay.records;

import org.jspecify.annotations.NullMarked;
