/** General-purpose collections. */
@NullMarked
package io.weft.collect;

import org.jspecify.annotations.NullMarked;
