/** Traffic control: qdiscs, filters and IFB devices. */
@NullMarked
package io.weft.linux.tc;

import org.jspecify.annotations.NullMarked;
