package io.weft.overlay.agent.scopes;

/** The timers of an ephemeral host that may be absent for this long. */
record EphemeralTimes(long absenceMillis) {
  private static final long MAX_RENEW_MILLIS = 300_000;

  long renewMillis() {
    return Math.min(absenceMillis / 4, MAX_RENEW_MILLIS);
  }

  /** How long the host may use its addresses after it has sent a renewal that commits. */
  long validMillis() {
    return absenceMillis + renewMillis();
  }

  /** How long the leader waits after it has seen that renewal. The surplus covers clock drift. */
  long removeMillis() {
    return validMillis() + validMillis() / 16;
  }
}
