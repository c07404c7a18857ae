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
  private static final int FIRST = 0x8000;
  private static final int COUNT = 0x7000;

  /** Large, so that a displaced network avoids the zones of the VNIs that follow. */
  private static final int STRIDE = 10_007;

  private ConntrackZones() {}

  /**
   * Zones by VNI. A zone follows from the VNI alone, unless a lower VNI has the same one.
   *
   * @param vnis of all networks on the host, whether or not they need a zone yet
   */
  public static SortedMap<Integer, Integer> of(Collection<Integer> vnis) {
    if (vnis.size() > COUNT) {
      throw new IllegalArgumentException("a host has conntrack zones for " + COUNT + " networks");
    }
    SortedMap<Integer, Integer> zones = new TreeMap<>();
    BitSet taken = new BitSet();
    List<Integer> displaced = new ArrayList<>();
    for (int vni : new TreeSet<>(vnis)) {
      if (taken.get(vni % COUNT)) {
        displaced.add(vni);
      } else {
        taken.set(vni % COUNT);
        zones.put(vni, FIRST + vni % COUNT);
      }
    }
    for (int vni : displaced) {
      int slot = (vni + vni / COUNT * STRIDE) % COUNT;
      while (taken.get(slot)) {
        slot = (slot + 1) % COUNT;
      }
      taken.set(slot);
      zones.put(vni, FIRST + slot);
    }
    return zones;
  }
}
