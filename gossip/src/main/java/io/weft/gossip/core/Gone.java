package io.weft.gossip.core;

/**
 * State of a member that failed or left.
 */
final class Gone implements Plight {
  long sinceNanos;

  /**
   * Unacknowledged reconnect pings since the failure.
   */
  int greetings;

  long nextGreetingNanos;
}
