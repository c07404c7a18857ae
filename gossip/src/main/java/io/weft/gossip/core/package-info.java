/**
 * The membership core: failure detection, dissemination, records and anti-entropy. It has no clock,
 * socket or thread.
 */
@NullMarked
package io.weft.gossip.core;

import org.jspecify.annotations.NullMarked;
