/** Clusters secured by a shared secret instead of a managed CA. */
@NullMarked
package io.weft.security.secret;

import org.jspecify.annotations.NullMarked;
