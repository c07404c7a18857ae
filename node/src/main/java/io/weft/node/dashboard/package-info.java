/** The web dashboard's data. Its page is in this package's resources. */
@NullMarked
package io.weft.node.dashboard;

import org.jspecify.annotations.NullMarked;
