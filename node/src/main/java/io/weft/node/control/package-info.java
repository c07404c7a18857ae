/** The control thread, and thread-safe access to the core it runs. */
@NullMarked
package io.weft.node.control;

import org.jspecify.annotations.NullMarked;
