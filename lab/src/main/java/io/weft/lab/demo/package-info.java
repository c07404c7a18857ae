/** The steps of {@code weft demo}. */
@NullMarked
package io.weft.lab.demo;

import org.jspecify.annotations.NullMarked;
