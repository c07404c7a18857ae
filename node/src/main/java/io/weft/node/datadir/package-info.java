/** The files in the data directory. */
@NullMarked
package io.weft.node.datadir;

import org.jspecify.annotations.NullMarked;
