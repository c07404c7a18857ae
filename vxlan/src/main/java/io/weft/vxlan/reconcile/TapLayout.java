package io.weft.vxlan.reconcile;

import io.weft.vxlan.desired.DesiredNetwork;
import java.net.InetAddress;
import java.util.function.ToIntFunction;

/**
 * The TAP ports that each network has beside its VXLAN device.
 *
 * @param queues how many; one for each of the encryptor's threads
 * @param queueOf the queue that serves a peer
 */
public record TapLayout(int queues, ToIntFunction<InetAddress> queueOf) {
  public static final TapLayout NONE = new TapLayout(0, _ -> 0);

  /** A bridge has 1,023 ports, of which the VXLAN device and services take one each. */
  private static final int FREE_PORTS = 1_021;

  /** The number of TAP ports for a network. On a full bridge, endpoints take precedence. */
  int countFor(DesiredNetwork network) {
    return network.portsByDevice().size() + queues <= FREE_PORTS ? queues : 0;
  }
}
