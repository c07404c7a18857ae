/** Replaces Atomix's storage classes with adapters to {@link io.weft.raft.store}. */
@NullMarked
package io.atomix.protocols.raft.storage;

import org.jspecify.annotations.NullMarked;
