package io.weft.vxlan.kernel;

import io.weft.linux.ip.MacAddress;

/**
 * An entry of a bridge's forwarding database: {@code mac} is behind {@code port}. Those that Weft
 * writes are static and sticky, so that no frame with a forged source can move them.
 *
 * @param port name of the bridge's port
 * @param mac the station
 * @param fixed static and sticky; false for one that was learnt or that moves
 */
public record BridgeFdbEntry(String port, MacAddress mac, boolean fixed)
    implements Comparable<BridgeFdbEntry> {

  @Override
  public int compareTo(BridgeFdbEntry other) {
    int order = port.compareTo(other.port);
    order = order != 0 ? order : mac.compareTo(other.mac);
    return order != 0 ? order : Boolean.compare(fixed, other.fixed);
  }
}
