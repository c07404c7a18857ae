package io.weft.gossip.transport.netty;

import org.jspecify.annotations.Nullable;

/** The transport cannot bind its address. The message is suitable for operators. */
public final class PortTakenException extends RuntimeException {
  private static final long serialVersionUID = 1;

  PortTakenException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
