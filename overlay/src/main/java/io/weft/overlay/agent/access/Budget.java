package io.weft.overlay.agent.access;

/** The token buckets that a host keeps for each worker. */
public enum Budget {
  /** Messages that cost a signature, a key exchange or a snapshot. */
  COSTLY_MESSAGES(20, 200),
  REQUESTS(200, 2_000),
  /** Each may cost a signature check. The leader sends 20 a second, and more under load. */
  FEED_BATCHES(100, 1_000),
  /** Signature checks of the worker's own records, whoever forwards them. */
  RECORD_SIGNATURES(250, 4_000),
  /** Signature checks spent on deltas that turned out to be forged. */
  FORGED_SIGNATURES(10, 50),
  /** Control traffic. The burst holds the largest registry snapshot. */
  RELAYED_KIB(2_048, 81_920),
  /** Also kept for admins, since a source address can be spoofed. */
  RELAYED_DATAGRAMS(2_048, 8_192),
  RELAYED_PROBES(500, 5_000),
  AUDIT_ENTRIES(1.0 / 60, 32);

  final long nanosPerToken;
  private final int burst;

  Budget(double perSecond, int burst) {
    this.nanosPerToken = Math.round(1e9 / perSecond);
    this.burst = burst;
  }

  public int burst() {
    return burst;
  }
}
