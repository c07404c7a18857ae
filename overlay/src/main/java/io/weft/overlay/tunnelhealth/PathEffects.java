package io.weft.overlay.tunnelhealth;

import java.net.InetAddress;

/** The I/O that a step of {@link PathCore} requests. */
public interface PathEffects {

  /**
   * Sends a probe or an answer through the tunnel to a peer, as one unfragmented packet; it may be
   * lost.
   *
   * @param packet has the length of the IP packet that it stands for
   */
  void send(InetAddress peer, byte[] packet);

  /** Reports a probe's round-trip time. */
  void measured(WatchedPeer peer, long rttNanos);

  /** Reports that a path has come up, gone down, or now passes only smaller frames. */
  void changed(PathStatus status);

  /** A tunnel has become {@link PathStatus#silent}, which path selection should learn at once. */
  default void wentSilent() {}
}
