package io.weft.vxlan.kernel;

import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;

/**
 * A permanent neighbour (ARP or ND) of a device.
 *
 * @param device name of the device
 * @param ip its address
 * @param mac its Ethernet address
 */
public record Neighbour(String device, InetAddress ip, MacAddress mac)
    implements Comparable<Neighbour> {

  @Override
  public int compareTo(Neighbour other) {
    int order = device.compareTo(other.device);
    order = order != 0 ? order : AddressOrder.BY_OCTETS.compare(ip, other.ip);
    return order != 0 ? order : mac.compareTo(other.mac);
  }
}
