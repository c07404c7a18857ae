/** Packets between the hosts: held back, sent again, and sent to see what becomes of them. */
@NullMarked
package io.weft.chaos.underlay;

import org.jspecify.annotations.NullMarked;
