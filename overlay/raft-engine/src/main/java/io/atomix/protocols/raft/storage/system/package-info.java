/** Replaces Atomix's metadata store with an adapter to {@link io.weft.raft.store}. */
@NullMarked
package io.atomix.protocols.raft.storage.system;

import org.jspecify.annotations.NullMarked;
