package io.weft.gossip.core;

/**
 * Counters of rare conditions, which let a test confirm that it reached them.
 *
 * @param deltasCutShort applied deltas that had been truncated to fit a message
 * @param refutationsWithheld accusations left unrefuted because of flap damping
 */
public record GossipCounts(long deltasCutShort, long refutationsWithheld) {
  /** Adds counters, for example across restarts. */
  public GossipCounts plus(GossipCounts other) {
    return new GossipCounts(
        deltasCutShort + other.deltasCutShort, refutationsWithheld + other.refutationsWithheld);
  }
}
