/** Replaces Atomix's snapshot classes with adapters to {@link io.weft.raft.store}. */
@NullMarked
package io.atomix.protocols.raft.storage.snapshot;

import org.jspecify.annotations.NullMarked;
