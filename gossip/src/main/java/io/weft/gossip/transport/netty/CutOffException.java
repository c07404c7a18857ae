package io.weft.gossip.transport.netty;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The connection was lost before the response arrived. The request may have taken effect. */
public final class CutOffException extends IOException {
  private static final long serialVersionUID = 1L;

  CutOffException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
