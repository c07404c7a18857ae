/** Weft code that needs package-private access to Atomix's server. */
@NullMarked
package io.atomix.protocols.raft.impl;

import org.jspecify.annotations.NullMarked;
