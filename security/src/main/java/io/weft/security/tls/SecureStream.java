package io.weft.security.tls;

import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One end of a mutually authenticated, encrypted stream whose bytes the caller carries, in order.
 */
public interface SecureStream {
  /** Returns the bytes to send. With no plaintext, these are pending handshake messages, if any. */
  byte[] wrap(byte[] plaintext) throws IOException;

  /**
   * Returns the plaintext that these bytes complete.
   *
   * @throws IOException if the peer is not trusted, or bytes were lost or altered
   */
  byte[] unwrap(byte[] received) throws IOException;

  /** The authenticated peer; null until the handshake completes. */
  @Nullable NodeId peer();

  /** The role in that peer's certificate, if it has one. */
  default Optional<CertifiedRole> peerRole() {
    return Optional.empty();
  }
}
