/** Replaces Atomix's log classes with adapters to {@link io.weft.raft.store}. */
@NullMarked
package io.atomix.protocols.raft.storage.log;

import org.jspecify.annotations.NullMarked;
