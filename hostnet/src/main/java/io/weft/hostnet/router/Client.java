package io.weft.hostnet.router;

import io.weft.linux.ip.MacAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;

/**
 * A container that the router stands in for.
 *
 * @param uplink the name of Docker's interface in its namespace
 * @param port the index of that interface's peer on the host
 * @param mappings at most one for each IP version
 */
record Client(String netns, String uplink, int port, List<Mapping> mappings) {
  static final String ANCHOR = "anchor";
  private static final int ZONES = 0xffff;

  /**
   * A container's address on docker_gwbridge, and the address of the endpoint that it stands for.
   */
  record Mapping(InetAddress outer, InetAddress inner, int vni, MacAddress mac) {
    boolean isIpv6() {
      return outer instanceof Inet6Address;
    }
  }

  /**
   * The router's device that holds the outer addresses. It is stacked on the uplink, so the kernel
   * deletes it before Docker can reuse them.
   */
  String anchor() {
    return ANCHOR + Integer.toHexString(port);
  }

  /**
   * A conntrack zone of its own, so that it inherits no connection of an address's former owner.
   */
  int zone() {
    return 1 + port % ZONES;
  }

  boolean clashesWith(Client other) {
    return mappings.stream()
        .anyMatch(own ->
            other.mappings.stream()
                .anyMatch(
                    theirs -> own.outer.equals(theirs.outer) || own.inner.equals(theirs.inner)));
  }
}
