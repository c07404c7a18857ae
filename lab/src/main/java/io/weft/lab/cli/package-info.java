/** The {@code lab} and {@code demo} commands. */
@NullMarked
package io.weft.lab.cli;

import org.jspecify.annotations.NullMarked;
