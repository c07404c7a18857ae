/** Node identities, the cluster CA, join tokens, TLS, gossip and tunnel keys, and the audit log. */
@NullMarked
package io.weft.security;

import org.jspecify.annotations.NullMarked;
