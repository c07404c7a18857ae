package io.weft.vxlan.kernel;

import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * A route of the main table that carries Weft's route protocol number.
 *
 * @param destination where to; host bits zero
 * @param via next hop; null when the destination is on the link itself
 * @param device name of the device
 * @param metric the lowest wins among routes to one destination; 0 for the default
 */
public record Route(IpPrefix destination, @Nullable InetAddress via, String device, int metric) {

  /** With the default metric. */
  public Route(IpPrefix destination, @Nullable InetAddress via, String device) {
    this(destination, via, device, 0);
  }

  /** A default route. */
  public static Route byDefault(InetAddress via, String device, int metric) {
    return new Route(IpPrefix.around(IpAddress.of(via), 0), via, device, metric);
  }

  /** The number in {@code rtm_protocol} by which Weft knows its own routes (not in rt_protos). */
  public static final int PROTOCOL = 187;
}
