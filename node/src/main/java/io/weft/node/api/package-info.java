/** The agent's HTTP API: routing, the Unix socket server and the client. */
@NullMarked
package io.weft.node.api;

import org.jspecify.annotations.NullMarked;
