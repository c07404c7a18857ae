/** Key wrapping that restricts the CA's private key to the voters. */
@NullMarked
package io.weft.security.custody;

import org.jspecify.annotations.NullMarked;
