/** The build step that writes the patched classes. */
@NullMarked
package io.weft.raft.build;

import org.jspecify.annotations.NullMarked;
