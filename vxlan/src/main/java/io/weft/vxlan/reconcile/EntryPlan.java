package io.weft.vxlan.reconcile;

import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.RemoteEndpoint;
import io.weft.vxlan.ip.MacAddress;
import io.weft.vxlan.kernel.BridgeFdbEntry;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Neighbour;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The difference in the entries of one network: neighbours and both forwarding databases. Nearly
 * all entries are as they should be, so they are found by hash and kept in the order they came in.
 */
final class EntryPlan {
  private final String device;
  private final Predicate<InetAddress> settled;
  private final Set<FdbEntry> wantedFdb = new LinkedHashSet<>();
  private final Set<FdbEntry> actualFdb = new LinkedHashSet<>();

  /** One station is in one place: of two claims to a MAC, the last one planned stands. */
  private final Map<MacAddress, InetAddress> wantedPlaces = new LinkedHashMap<>();

  /** Stations whose former place the kernel drops by itself, as it is told the new one. */
  private final Set<MacAddress> moved = new TreeSet<>();

  /** Stations that are on this host now, wherever they were before. */
  private final Set<MacAddress> here = new TreeSet<>();

  private final Set<BridgeFdbEntry> actualStations = new LinkedHashSet<>();
  private final Map<InetAddress, MacAddress> wantedNeighbours = new LinkedHashMap<>();
  private final Map<InetAddress, MacAddress> actualNeighbours = new LinkedHashMap<>();

  /**
   * Gathers both sides.
   *
   * @param fresh the device is made anew, so what was dumped of it is gone
   * @param settled the hosts to which entries go when they are not wanted
   */
  EntryPlan(
      DesiredNetwork network, KernelState actual, boolean fresh, Predicate<InetAddress> settled) {
    this.settled = settled;
    device = network.vxlanName();
    network.ports().forEach(port -> here.add(port.mac()));
    here.remove(MacAddress.ZERO);
    for (RemoteEndpoint remote : network.remotes()) {
      wantedPlaces.put(remote.mac(), remote.vtep());
      remote.neighbourAddresses().forEach(ip -> wantedNeighbours.put(ip, remote.mac()));
    }
    for (InetAddress vtep : network.floodTo()) {
      wantedFdb.add(new FdbEntry(device, MacAddress.ZERO, vtep));
    }
    wantedPlaces.forEach((mac, vtep) -> wantedFdb.add(new FdbEntry(device, mac, vtep)));
    if (!fresh) {
      actual.link(device).ifPresent(link -> gather(actual, link, network.bridgeName()));
    }
  }

  private void gather(KernelState actual, LinkState link, String bridge) {
    for (FdbEntry entry : actual.fdb()) {
      if (entry.device().equals(device)) {
        actualFdb.add(entry);
      }
    }
    if (bridge.equals(link.master())) { // else it becomes its port anew, without entries
      for (BridgeFdbEntry entry : actual.bridgeFdb()) {
        if (entry.port().equals(device)) {
          actualStations.add(entry);
        }
      }
    }
    for (Neighbour entry : actual.neighbours()) {
      if (entry.device().equals(device)) {
        actualNeighbours.put(entry.ip(), entry.mac());
      }
    }
  }

  void addTo(List<KernelChange> changes) {
    put(changes);
    remove(changes);
  }

  private void put(List<KernelChange> changes) {
    wantedNeighbours.forEach(
        (ip, mac) -> {
          if (!mac.equals(actualNeighbours.get(ip))) {
            changes.add(new KernelChange.PutNeighbour(new Neighbour(device, ip, mac)));
          }
        });
    for (FdbEntry entry : wantedFdb) {
      if (!actualFdb.contains(entry)) {
        changes.add(new KernelChange.PutFdb(entry));
        if (!entry.mac().equals(MacAddress.ZERO)) {
          moved.add(entry.mac());
        }
      }
    }
    for (MacAddress mac : wantedPlaces.keySet()) {
      if (!actualStations.contains(new BridgeFdbEntry(device, mac, true))) {
        changes.add(new KernelChange.PutBridgeFdb(device, mac));
      }
    }
  }

  private void remove(List<KernelChange> changes) {
    Set<MacAddress> left = new TreeSet<>(); // stations of hosts that nothing is known of yet
    for (FdbEntry entry : actualFdb) {
      if (isLeft(entry)) {
        left.add(entry.mac());
      }
    }
    for (BridgeFdbEntry entry : actualStations) {
      if (!wantedPlaces.containsKey(entry.mac()) && !left.contains(entry.mac())) {
        changes.add(new KernelChange.RemoveBridgeFdb(device, entry.mac()));
      }
    }
    for (FdbEntry entry : actualFdb) {
      if (!wantedFdb.contains(entry) && !moved.contains(entry.mac()) && !isLeft(entry)) {
        changes.add(new KernelChange.RemoveFdb(entry));
      }
    }
    actualNeighbours.forEach(
        (ip, mac) -> {
          if (!wantedNeighbours.containsKey(ip) && !left.contains(mac)) {
            changes.add(new KernelChange.RemoveNeighbour(device, ip));
          }
        });
  }

  /** Whether it leads to a host that nothing is known of yet, and nothing says otherwise. */
  private boolean isLeft(FdbEntry entry) {
    return !settled.test(entry.vtep())
        && !wantedPlaces.containsKey(entry.mac())
        && !here.contains(entry.mac());
  }
}
