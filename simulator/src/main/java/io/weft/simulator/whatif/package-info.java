/** Predicts what stops working when a cluster loses a host, a zone, a region or a relay. */
@NullMarked
package io.weft.simulator.whatif;

import org.jspecify.annotations.NullMarked;
