package io.weft.overlay.planner;

import io.weft.overlay.planner.HostPlan.HostRoute;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.FloodList;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One network's flood list and least tunnel MTU, updated one remote host at a time. */
final class NetworkHosts {
  private final Map<NodeId, HostRoute> reached = new LinkedHashMap<>();
  private final TreeMap<Integer, Integer> hostsByMtu = new TreeMap<>();

  /**
   * The number of hosts at each tunnel address. An address has two hosts while it passes from one
   * to another.
   */
  private final Map<InetAddress, Integer> hostsByVtep = new LinkedHashMap<>();

  private FloodList floodTo = FloodList.EMPTY;

  /** Sets the route to a host; null if the network sends it no frames. */
  void put(NodeId host, @Nullable HostRoute route) {
    HostRoute old = route == null ? reached.remove(host) : reached.put(host, route);
    countMtu(old, -1);
    countMtu(route, 1);
    InetAddress from = old == null ? null : old.vtep();
    InetAddress to = route == null ? null : route.vtep();
    if (Objects.equals(from, to)) {
      return;
    }
    if (from != null && hostsByVtep.merge(from, -1, Integer::sum) == 0) {
      hostsByVtep.remove(from);
      floodTo = floodTo.without(from);
    }
    if (to != null && hostsByVtep.merge(to, 1, Integer::sum) == 1) {
      floodTo = floodTo.with(to);
    }
  }

  private void countMtu(@Nullable HostRoute route, int change) {
    if (route != null && route.innerMtu() > 0) {
      hostsByMtu.merge(route.innerMtu(), change, Integer::sum);
      hostsByMtu.remove(route.innerMtu(), 0);
    }
  }

  /** The flood list, sorted by address; the same list until a host is added or removed. */
  List<InetAddress> floodTo() {
    return floodTo;
  }

  int leastMtu() {
    return hostsByMtu.isEmpty() ? Integer.MAX_VALUE : hostsByMtu.firstKey();
  }
}
