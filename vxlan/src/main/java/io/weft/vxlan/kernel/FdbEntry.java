package io.weft.vxlan.kernel;

import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;

/**
 * An entry of a VXLAN device's own forwarding database: frames to {@code mac} go to {@code vtep}.
 * The zero MAC may have several, and each gets a copy of what has no entry of its own.
 *
 * @param device name of the VXLAN device
 * @param mac inner destination
 * @param vtep outer destination
 */
public record FdbEntry(String device, MacAddress mac, InetAddress vtep)
    implements Comparable<FdbEntry> {

  @Override
  public int compareTo(FdbEntry other) {
    int order = device.compareTo(other.device);
    order = order != 0 ? order : mac.compareTo(other.mac);
    return order != 0 ? order : AddressOrder.BY_OCTETS.compare(vtep, other.vtep);
  }
}
