package io.weft.overlay.planner;

import io.weft.linux.ip.AddressOrder;
import io.weft.overlay.planner.HostPlan.HostRoute;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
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

  /** Sorted. An address is here twice while it passes from one host to another. */
  private final List<InetAddress> vteps = new ArrayList<>();

  private @Nullable List<InetAddress> floodTo;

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
    floodTo = null;
    if (from != null) {
      vteps.remove(position(from));
    }
    if (to != null) {
      vteps.add(position(to), to);
    }
  }

  private int position(InetAddress vtep) {
    int at = Collections.binarySearch(vteps, vtep, AddressOrder.BY_OCTETS);
    return at < 0 ? -at - 1 : at;
  }

  private void countMtu(@Nullable HostRoute route, int change) {
    if (route != null && route.innerMtu() > 0) {
      hostsByMtu.merge(route.innerMtu(), change, Integer::sum);
      hostsByMtu.remove(route.innerMtu(), 0);
    }
  }

  /** Sorted by address; the same list until a host is added or removed. */
  List<InetAddress> floodTo() {
    if (floodTo == null) {
      floodTo = List.copyOf(vteps);
    }
    return floodTo;
  }

  int leastMtu() {
    return hostsByMtu.isEmpty() ? Integer.MAX_VALUE : hostsByMtu.firstKey();
  }
}
