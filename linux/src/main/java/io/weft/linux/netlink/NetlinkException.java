package io.weft.linux.netlink;

import io.weft.linux.ffi.Errno;

/** The kernel refused a netlink request. */
public final class NetlinkException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int errno;
  private final String explanation;

  public NetlinkException(int errno, String explanation) {
    super(
        Errno.text(errno)
            + " ("
            + Errno.name(errno)
            + ")"
            + (explanation.isEmpty() ? "" : ": " + explanation));
    this.errno = errno;
    this.explanation = explanation;
  }

  /** Positive error number. */
  public int errno() {
    return errno;
  }

  /** The extended ack message (NLMSGERR_ATTR_MSG); empty if there is none. */
  public String explanation() {
    return explanation;
  }
}
