/** Weft code that needs package-private access to Atomix's roles. */
@NullMarked
package io.atomix.protocols.raft.roles;

import org.jspecify.annotations.NullMarked;
