/** Run recordings and their HTML reports. */
@NullMarked
package io.weft.simulator.report;

import org.jspecify.annotations.NullMarked;
