/** Weft security. */
@NullMarked
@PublicApi
package io.weft.security;

import org.jspecify.annotations.NullMarked;
