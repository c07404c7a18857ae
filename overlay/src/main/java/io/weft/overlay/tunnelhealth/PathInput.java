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

  /** A probe or an answer came out of a peer's tunnel. The array is given away. */
  @SuppressWarnings("ArrayRecordComponent") // in passing: never compared, never changed
  record Packet(InetAddress from, byte[] bytes) implements PathInput {}

  /** A peer's tunnel has just carried more than probes. */
  record Active(InetAddress peer) implements PathInput {}

  /** The deadline that the core named has come. */
  record Timer() implements PathInput {}
}
