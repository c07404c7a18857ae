/**
 * A tunnel follows its peer to where authentic packets come from: one rule for both drivers, and
 * the means by which the kernel is made to keep it (docs/internals/roaming.md).
 */
@NullMarked
package io.weft.vxlan.roaming;

import org.jspecify.annotations.NullMarked;
