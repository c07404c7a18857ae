/** Fake transports and signers for tests and the simulator. */
@NullMarked
package io.weft.gossip.testing;

import org.jspecify.annotations.NullMarked;
