package io.weft.overlay.tunnelhealth;

import java.net.InetAddress;
import java.util.List;

/** An input to a {@link PathCore}. */
public sealed interface PathInput {

  /** The complete list of peers with tunnels, and the host's timeout multiplier. */
  record Peers(List<WatchedPeer> all, int stretch) implements PathInput {
    /** Copies the list. */
    public Peers {
      all = List.copyOf(all);
    }
  }

  /** A probe or response arrived through a peer's tunnel. The core takes ownership of the array. */
  @SuppressWarnings("ArrayRecordComponent") // in passing: never compared, never changed
  record Packet(InetAddress from, byte[] bytes) implements PathInput {}

  /** A peer's tunnel has just carried more than probes. */
  record Active(InetAddress peer) implements PathInput {}

  /** The core's next deadline has been reached. */
  record Timer() implements PathInput {}
}
