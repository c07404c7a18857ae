package io.weft.vxlan.kernel;

/** The kernel refused something; the message is one line for operators. */
public final class KernelException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The causes of failure that callers distinguish. */
  public enum Kind {
    /** No such device or object. */
    NOT_FOUND,
    /** The object already exists. */
    EXISTS,
    /** CAP_NET_ADMIN is missing. */
    NOT_PERMITTED,
    /** In use, or the port is taken. */
    BUSY,
    /** The kernel does not support the operation. */
    UNSUPPORTED,
    /** The kernel rejected the request as invalid. */
    INVALID,
    /** Anything else. */
    OTHER
  }

  private final Kind kind;

  /** Creates an exception with a message that says what was tried and why it failed. */
  public KernelException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** Creates an exception with a message and its cause. */
  public KernelException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** The reason for the failure. */
  public Kind kind() {
    return kind;
  }
}
