package io.weft.overlay.request;

/** Why a request failed, with the cause and remedy in one line. */
public record Refusal(Kind kind, String message) {
  /** Determines the exit code. */
  public enum Kind {
    NOT_FOUND,
    INVALID,
    /** Rejected by the registry's rules, for example as taken, exhausted or expired. */
    REFUSED,
    /** Not allowed by the host's role, scope or quota. */
    FORBIDDEN,
    /** No quorum confirmed it in time; it may still take effect. */
    NO_QUORUM,
    /** A kernel operation failed. */
    FAILED
  }
}
