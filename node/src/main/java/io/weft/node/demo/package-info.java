/** The steps of {@code weft demo}. */
@NullMarked
package io.weft.node.demo;

import org.jspecify.annotations.NullMarked;
