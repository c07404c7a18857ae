package io.weft.chaos.cluster;

/** The cluster could not be brought into the state that was asked for. */
public final class ClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message says what failed. */
  public ClusterException(String message) {
    super(message);
  }

  /** Creates an exception with a message and the underlying cause. */
  public ClusterException(String message, Throwable cause) {
    super(message, cause);
  }
}
