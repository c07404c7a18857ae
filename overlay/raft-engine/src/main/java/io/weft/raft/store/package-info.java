/**
 * Engine-independent storage for a Raft log, vote and snapshot. All I/O goes through {@link
 * io.weft.raft.store.Disk}.
 */
@NullMarked
package io.weft.raft.store;

import org.jspecify.annotations.NullMarked;
