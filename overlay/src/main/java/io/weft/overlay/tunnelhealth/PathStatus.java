package io.weft.overlay.tunnelhealth;

/**
 * The status of the path to a peer.
 *
 * @param peer the remote host
 * @param state whether frames pass
 * @param passesBytes length of the longest IP packet that is known to pass; 0 while none is
 * @param rttNanos the lesser of the last two round trips through the tunnel; -1 while there is none
 * @param lossPercent of the last probes that could have passed, 0..100; -1 while there were none
 * @param heard whether the peer's own probes arrive although this host's do not reach it
 * @param narrow whether packets longer than passesBytes were found to be lost
 * @param silent whether the latest probes are unanswered; this precedes the state {@code DOWN}
 * @param active whether the tunnel has recently carried more than probes
 */
public record PathStatus(
    WatchedPeer peer,
    PathState state,
    int passesBytes,
    long rttNanos,
    int lossPercent,
    boolean heard,
    boolean narrow,
    boolean silent,
    boolean active) {
  private static final int POOR_LOSS_PERCENT = 5;
  private static final long POOR_RTT_NANOS = 50_000_000L;

  /** Whether the tunnel is in use, and lossy or slow enough that another path might be better. */
  public boolean poor() {
    return active
        && state != PathState.DOWN
        && (lossPercent >= POOR_LOSS_PERCENT || rttNanos >= POOR_RTT_NANOS);
  }
}
