/** An application's disk: Jimfs, with a record of what is synced and so survives a crash. */
@NullMarked
package io.weft.simulator.disk;

import org.jspecify.annotations.NullMarked;
