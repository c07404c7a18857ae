package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A unicast route, or in {@link #LOCAL_TABLE} a local one.
 *
 * @param via the next hop; null if the destination is on the link
 * @param metric 0 for the default
 * @param source the preferred source address
 * @param mtu 0 for that of the device
 */
public record Route(
    IpPrefix destination,
    @Nullable InetAddress via,
    String device,
    int metric,
    int table,
    int protocol,
    @Nullable InetAddress source,
    int mtu) {
  public static final int MAIN_TABLE = 254;
  public static final int LOCAL_TABLE = 255;

  /** RTPROT_BOOT, the default of ip(8) and of Docker. */
  public static final int BOOT = 3;

  /** Identifies Weft's routes in the tables that it shares. */
  public static final int PROTOCOL = 187;

  /** RTPROT_KERNEL, the only protocol whose routes and rules systemd-networkd leaves alone. */
  public static final int PROTECTED = 2;

  /** Creates a Weft route in the main table. */
  public Route(IpPrefix destination, @Nullable InetAddress via, String device, int metric) {
    this(destination, via, device, metric, MAIN_TABLE, PROTOCOL, null, 0);
  }

  public Route(IpPrefix destination, @Nullable InetAddress via, String device) {
    this(destination, via, device, 0);
  }

  /** A default route. */
  public static Route byDefault(InetAddress via, String device, int metric) {
    return new Route(anywhere(via instanceof Inet6Address), via, device, metric);
  }

  public static IpPrefix anywhere(boolean ipv6) {
    return IpPrefix.parse(ipv6 ? "::/0" : "0.0.0.0/0");
  }

  public Route in(int otherTable, int otherProtocol) {
    return new Route(destination, via, device, metric, otherTable, otherProtocol, source, mtu);
  }

  public Route withMtu(int limit) {
    return new Route(destination, via, device, metric, table, protocol, source, limit);
  }

  /** The route's identity. A new route replaces one with an equal key. */
  public Object key() {
    return List.of(table, destination, metric);
  }
}
