/** Supplies the image that agents run in, which is the one that {@code ./weft package} builds. */
@NullMarked
package io.weft.chaos.image;

import org.jspecify.annotations.NullMarked;
