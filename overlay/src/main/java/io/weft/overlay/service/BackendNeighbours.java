package io.weft.overlay.service;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The MAC addresses of one network's backends, updated one service at a time. */
final class BackendNeighbours {
  private final Map<String, List<Backend>> byService = new TreeMap<>();

  /**
   * The reference count of each address. Services can share a backend, so an address stays until
   * the last of them drops it.
   */
  private final Map<InetAddress, Integer> references = new LinkedHashMap<>();

  private PersistentMap<InetAddress, MacAddress> macs = PersistentMap.empty(AddressOrder.BY_OCTETS);

  boolean has(String service) {
    return byService.containsKey(service);
  }

  /** Replaces a service's backends, each of which must be the current holder of its addresses. */
  void put(String service, List<Backend> backends) {
    for (Backend backend : backends) {
      for (InetAddress ip : backend.endpoint().ips()) {
        references.merge(ip, 1, Integer::sum);
        macs = macs.with(ip, backend.endpoint().mac());
      }
    }
    for (Backend former : byService.getOrDefault(service, List.of())) {
      for (InetAddress ip : former.endpoint().ips()) {
        references.merge(ip, -1, Integer::sum);
        if (references.remove(ip, 0)) {
          macs = macs.without(ip);
        }
      }
    }
    byService.put(service, backends);
  }

  PersistentMap<InetAddress, MacAddress> all() {
    return macs;
  }
}
