/** Impairs and probes the underlay. */
@NullMarked
package io.weft.chaos.underlay;

import org.jspecify.annotations.NullMarked;
