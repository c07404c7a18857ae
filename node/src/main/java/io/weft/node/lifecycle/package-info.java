/**
 * {@code weft up} and {@code weft down}: starts and stops a host's agent, with systemd or without.
 */
@NullMarked
package io.weft.node.lifecycle;

import org.jspecify.annotations.NullMarked;
