/** The append-only, hash-chained audit log. */
@NullMarked
package io.weft.security.audit;

import org.jspecify.annotations.NullMarked;
