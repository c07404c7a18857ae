/** Record signing and verification. */
@NullMarked
package io.weft.gossip.signing;

import org.jspecify.annotations.NullMarked;
