/**
 * Runtime support for the patched Atomix classes, which {@code io.weft.raft.build} generates from
 * the published jars.
 */
@NullMarked
package io.weft.raft;

import org.jspecify.annotations.NullMarked;
