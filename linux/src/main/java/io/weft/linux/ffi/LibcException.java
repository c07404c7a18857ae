package io.weft.linux.ffi;

/** A failed system call. */
public final class LibcException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String call;
  private final int errno;

  /**
   * @param call the function and optionally its target, such as {@code "open /dev/net/tun"}
   * @param errno positive error number
   */
  public LibcException(String call, int errno) {
    this(call, errno, call + ": " + Errno.text(errno) + " (" + Errno.name(errno) + ")");
  }

  /** Creates an exception whose message says more than the error number does. */
  public LibcException(String call, int errno, String message) {
    super(message);
    this.call = call;
    this.errno = errno;
  }

  public String call() {
    return call;
  }

  public int errno() {
    return errno;
  }

  /** Whether the process lacks a privilege. */
  public boolean notPermitted() {
    return errno == Errno.EPERM || errno == Errno.EACCES;
  }
}
