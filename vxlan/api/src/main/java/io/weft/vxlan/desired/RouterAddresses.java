package io.weft.vxlan.desired;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Docker router's addresses in a network. They are the same on every host, and never cross a
 * tunnel.
 */
public final class RouterAddresses {
  public static final MacAddress MAC = MacAddress.parse("0e:77:66:74:00:01");
  public static final InetAddress LINK_LOCAL = MAC.linkLocal();

  private RouterAddresses() {}

  /** A subnet's lowest address, which no endpoint can have. */
  public static InetAddress gateway(IpPrefix subnet) {
    return subnet.base().toInetAddress();
  }

  /** The sources with which the host and docker-proxy reach the containers of these subnets. */
  public static List<InetAddress> all(List<IpPrefix> subnets) {
    return Stream.concat(subnets.stream().map(RouterAddresses::gateway), Stream.of(LINK_LOCAL))
        .toList();
  }
}
