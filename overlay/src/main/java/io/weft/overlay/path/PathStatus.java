package io.weft.overlay.path;

/**
 * How it stands with the way to a peer.
 *
 * @param peer to whom
 * @param state whether frames pass
 * @param passesBytes length of the longest IP packet that is known to pass; 0 while none is
 * @param rttNanos the lesser of the last two round trips through the tunnel; -1 while there is none
 * @param lossPercent of the last probes that could have passed, 0..100; -1 while there were none
 * @param heard whether the peer's own probes arrive here though nothing of ours does there
 * @param narrow whether packets longer than passesBytes were found to be lost
 */
public record PathStatus(
    WatchedPeer peer,
    PathState state,
    int passesBytes,
    long rttNanos,
    int lossPercent,
    boolean heard,
    boolean narrow) {}
