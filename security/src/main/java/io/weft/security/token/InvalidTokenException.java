package io.weft.security.token;

/**
 * A malformed join token. The message names the cause and remedy, and never contains the secret.
 */
public final class InvalidTokenException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  InvalidTokenException(String message) {
    super(message);
  }
}
