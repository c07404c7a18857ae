package io.weft.gossip;

/** A direct request got no response. Check {@link #mayHaveBeenDelivered} before retrying. */
public final class RequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the request failed. */
  public enum Reason {
    /** The member is unknown, is leaving or has left, or refused the connection. */
    UNREACHABLE,
    /** Never reported: every release that can join the cluster handles direct requests. */
    UNSUPPORTED,
    /** The member has no handler of this name. */
    NO_HANDLER,
    /** The requester or the member has too many open requests. */
    OVERLOADED,
    /** The handler failed, or its response could not be sent. */
    HANDLER_FAILED,
    /** No response arrived in time. */
    TIMEOUT,
    /** The link closed before the response arrived. */
    LINK_LOST,
    /** The requester's own membership closed or failed, or is leaving. */
    CLOSED
  }

  private final Reason reason;
  private final boolean mayHaveBeenDelivered;

  public RequestException(Reason reason, boolean mayHaveBeenDelivered, String message) {
    super(message + (mayHaveBeenDelivered ? " (may have been delivered)" : " (not delivered)"));
    this.reason = reason;
    this.mayHaveBeenDelivered = mayHaveBeenDelivered;
  }

  public Reason reason() {
    return reason;
  }

  /**
   * Returns false if the handler has not run and never will, so that a retry is safe. Otherwise the
   * handler may have run, or may still run.
   */
  public boolean mayHaveBeenDelivered() {
    return mayHaveBeenDelivered;
  }
}
