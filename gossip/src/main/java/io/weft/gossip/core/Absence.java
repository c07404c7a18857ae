package io.weft.gossip.core;

/** State of a member that failed or left. */
final class Absence implements FailureState {
  long sinceNanos;

  /** Unacknowledged reconnect pings since the failure. */
  int attempts;
}
