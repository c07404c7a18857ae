/** The address and prefix types of every module above this one. Values only, with no I/O. */
@NullMarked
package io.weft.linux.ip;

import org.jspecify.annotations.NullMarked;
