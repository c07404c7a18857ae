/** Offline operations on a data directory: init, join and registry recovery. */
@NullMarked
package io.weft.node.bootstrap;

import org.jspecify.annotations.NullMarked;
