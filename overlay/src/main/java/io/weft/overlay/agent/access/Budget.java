package io.weft.overlay.agent.access;

/** The token buckets that a host keeps for each worker. */
public enum Budget {
  /** Messages that cost a signature, a key exchange or a snapshot. */
  COSTLY_MESSAGES(20, 200, Scale.STRETCH),
  REQUESTS(200, 2_000, Scale.STRETCH),
  /**
   * Batches of the registry feed. Each may cost a signature check. The leader sends 20 a second,
   * and more under load.
   */
  FEED_BATCHES(100, 1_000, Scale.FIXED),
  /** Signature checks of the worker's own records, whoever forwards them. */
  RECORD_SIGNATURES(250, 4_000, Scale.PRICE),
  /** Signature checks spent on deltas that turned out to be forged. */
  FORGED_SIGNATURES(10, 50, Scale.PRICE),
  /** Control traffic. The burst holds the largest registry snapshot. */
  RELAYED_KIB(2_048, 81_920, Scale.FIXED),
  /**
   * Relayed datagrams. This limit also applies to admins while datagrams do not authenticate their
   * sender.
   */
  RELAYED_DATAGRAMS(2_048, 8_192, Scale.STRETCH),
  RELAYED_PROBES(500, 1_000, Scale.PRICE),
  HANDSHAKES(1, 16, Scale.PRICE),
  RELAYED_HANDSHAKES(5, 32, Scale.PRICE),
  GOSSIP_DATAGRAMS(200, 2_000, Scale.STRETCH),
  /** Gossip on the worker's link, and the responses. */
  GOSSIP_KIB(2_048, 32_768, Scale.STRETCH),
  /** Ping requests and accusations. */
  PROBES(100, 400, Scale.PRICE),
  SYNCS(2, 20, Scale.PRICE),
  /** Changes of the worker's own member item. */
  MEMBER_UPDATES(10, 100, Scale.PRICE),
  /** Responses to datagrams that prove no sender. */
  KEY_REQUESTS(200, 2_000, Scale.STRETCH),
  /** Pairwise keys for hosts that the replica lacks. */
  KEY_DERIVATIONS(20, 200, Scale.STRETCH),
  AUDIT_ENTRIES(1.0 / 60, 32, Scale.FIXED);

  /** How an allowance shrinks while the host is short of CPU time. */
  enum Scale {
    /** The allowance does not shrink, since a refusal would cause more work. */
    FIXED,
    /** The allowance shrinks as the timeouts lengthen. */
    STRETCH,
    /** The allowance shrinks with the host's work budget, which also pays for this work. */
    PRICE
  }

  final Scale scale;

  final long nanosPerToken;
  private final int burst;

  Budget(double perSecond, int burst, Scale scale) {
    this.scale = scale;
    this.nanosPerToken = Math.round(1e9 / perSecond);
    this.burst = burst;
  }

  public int burst() {
    return burst;
  }
}
