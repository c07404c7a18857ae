/** Atomically written, owner-only files for secrets. */
@NullMarked
package io.weft.security.files;

import org.jspecify.annotations.NullMarked;
