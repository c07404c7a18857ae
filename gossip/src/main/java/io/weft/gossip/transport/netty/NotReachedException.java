package io.weft.gossip.transport.netty;

import java.io.IOException;

/** The peer could not be reached or did not respond in time. */
public final class NotReachedException extends IOException {
  private static final long serialVersionUID = 1L;

  NotReachedException(String message, Throwable cause) {
    super(message, cause);
  }
}
