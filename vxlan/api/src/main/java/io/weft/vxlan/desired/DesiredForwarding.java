package io.weft.vxlan.desired;

import java.util.List;

/**
 * A data plane's duties beyond carrying its own keyed tunnels.
 *
 * @param pathProbes whether path probes are received on the ESP port
 * @param onDemand whether frames for a peer without an outbound key are held and reported
 */
public record DesiredForwarding(boolean pathProbes, boolean onDemand, List<RelayEntry> relays) {
  public static final DesiredForwarding NONE = new DesiredForwarding(false, false, List.of());

  /** How long a held frame waits for its key. */
  public static final long HOLD_MILLIS = 10_000;

  public DesiredForwarding {
    relays = List.copyOf(relays);
  }
}
