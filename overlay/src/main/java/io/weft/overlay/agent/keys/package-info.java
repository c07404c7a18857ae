/** The gossip keyring, certificates and their rotation. */
@NullMarked
package io.weft.overlay.agent.keys;

import org.jspecify.annotations.NullMarked;
