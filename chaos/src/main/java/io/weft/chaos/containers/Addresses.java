package io.weft.chaos.containers;

import io.weft.chaos.cluster.Cluster;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The containers' current addresses. The engine knows only the initial ones. */
final class Addresses {
  /** Replaces the address $old with $next, and restores the default route. */
  private static final String RENUMBER =
      """
      length=$(ip -4 -o addr show dev eth0 | awk '{split($4, a, "/"); print a[2]; exit}')
      gate=$(ip -4 route show default | awk '{print $3; exit}')
      ip addr del "$old/$length" dev eth0 && ip addr add "$next/$length" dev eth0 || exit 1
      [ -z "$gate" ] || ip route replace default via "$gate"
      """;

  /** The offset of a host's new address, large enough to clear those assigned in sequence. */
  private static final int STEP = 20;

  private static final int LAST_OCTETS = 240;

  private final Map<String, String> byHost = new TreeMap<>();

  /** Starts with the addresses that Docker assigned. */
  Addresses(Cluster cluster) {
    for (String host : cluster.hosts()) {
      byHost.put(host, cluster.address(host));
    }
  }

  /** A host's current address. */
  String of(String host) {
    return Objects.requireNonNull(byHost.get(host), host);
  }

  /** Gives a host a new address in its network namespace. */
  void renumber(String host, HostNetwork network) {
    String old = of(host);
    String next = next(old);
    if (!network.run("next=" + next + " old=" + old + "\n" + RENUMBER)) {
      throw new ApiException(ErrorKind.REFUSED, "cannot assign " + next + " to " + host);
    }
    byHost.put(host, next);
  }

  /** Another address of the same network. */
  private static String next(String address) {
    int last = address.lastIndexOf('.') + 1;
    int octet = Integer.parseInt(address.substring(last));
    return address.substring(0, last) + (2 + (octet - 2 + STEP) % LAST_OCTETS);
  }
}
