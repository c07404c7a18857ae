/** Runs other programs, and inspects processes. */
@NullMarked
package io.weft.linux.process;

import org.jspecify.annotations.NullMarked;
