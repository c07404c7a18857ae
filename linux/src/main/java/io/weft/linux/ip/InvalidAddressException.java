package io.weft.linux.ip;

/** A malformed address or prefix. The message is one line for the user, and names the remedy. */
public final class InvalidAddressException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public InvalidAddressException(String message) {
    super(message);
  }
}
