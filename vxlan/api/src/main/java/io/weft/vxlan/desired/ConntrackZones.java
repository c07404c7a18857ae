package io.weft.vxlan.desired;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Gives each network on a host its own conntrack zone, which policy and services both use. In a
 * shared zone, one network could forge another's connections.
 */
public final class ConntrackZones {
  /**
   * The step by which a network's zone is displaced. It is large, so that a displaced network
   * avoids the zones of the VNIs that follow.
   */
  private static final int STRIDE = 10_007;

  private ConntrackZones() {}

  /**
   * Zones by VNI. A zone follows from the VNI alone, unless a lower VNI has the same one.
   *
   * @param vnis of all networks on the host, whether or not they need a zone yet
   */
  public static SortedMap<Integer, Integer> of(Collection<Integer> vnis) {
    if (vnis.size() > KernelIds.ZONES) {
      throw new IllegalArgumentException(
          "a host has conntrack zones for " + KernelIds.ZONES + " networks");
    }
    SortedMap<Integer, Integer> zones = new TreeMap<>();
    BitSet taken = new BitSet();
    List<Integer> displaced = new ArrayList<>();
    for (int vni : new TreeSet<>(vnis)) {
      if (taken.get(vni % KernelIds.ZONES)) {
        displaced.add(vni);
      } else {
        taken.set(vni % KernelIds.ZONES);
        zones.put(vni, KernelIds.FIRST_ZONE + vni % KernelIds.ZONES);
      }
    }
    for (int vni : displaced) {
      int slot = (vni + vni / KernelIds.ZONES * STRIDE) % KernelIds.ZONES;
      while (taken.get(slot)) {
        slot = (slot + 1) % KernelIds.ZONES;
      }
      taken.set(slot);
      zones.put(vni, KernelIds.FIRST_ZONE + slot);
    }
    return zones;
  }
}
