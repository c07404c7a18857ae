/** Enforces a worker's scope on decrypted frames, in the encryptor and in nftables. */
@NullMarked
package io.weft.vxlan.scope;

import org.jspecify.annotations.NullMarked;
