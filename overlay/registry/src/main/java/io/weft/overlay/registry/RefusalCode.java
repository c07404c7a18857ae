package io.weft.overlay.registry;

/** Why a command was refused. */
public enum RefusalCode {
  /** The command is malformed, or a value is out of range. */
  INVALID,
  /** The cluster has not been created yet, or has been already. */
  WRONG_PHASE,
  /** There is no such network, host or token. */
  UNKNOWN,
  /** The name is taken. */
  EXISTS,
  /** The requested resource overlaps with, or equals, one that is in use or in quarantine. */
  CONFLICT,
  /** The pool is exhausted. */
  EXHAUSTED,
  TOKEN_EXPIRED,
  TOKEN_USED_UP,
  TOKEN_REVOKED,
  HOST_REVOKED,
  /** The host's role, scope or quota does not allow it. */
  FORBIDDEN,
  /** The command may have been applied already, and its cached result evicted. */
  TOO_LATE,
  /** One of {@link RegistryLimits} is reached. */
  LIMIT
}
