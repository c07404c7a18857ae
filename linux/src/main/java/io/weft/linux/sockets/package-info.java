/** The sockets of a network namespace. */
@NullMarked
package io.weft.linux.sockets;

import org.jspecify.annotations.NullMarked;
