/** Node identities, certificates and the cluster CA. */
@NullMarked
package io.weft.security.identity;

import org.jspecify.annotations.NullMarked;
