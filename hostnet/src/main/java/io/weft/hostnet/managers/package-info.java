/** The order in which a host's kernel state is applied. */
@NullMarked
package io.weft.hostnet.managers;

import org.jspecify.annotations.NullMarked;
