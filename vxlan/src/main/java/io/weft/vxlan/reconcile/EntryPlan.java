package io.weft.vxlan.reconcile;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.kernel.BridgeFdbEntry;
import io.weft.vxlan.kernel.DeviceEntries;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.Neighbour;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares one network's neighbours and both forwarding databases, key by key. */
final class EntryPlan {
  private final DesiredNetwork network;
  private final String device;
  private final boolean learning;
  private final DeviceEntries actual;
  private final TunnelPorts ports;
  private final Settled settled;
  private final List<DesiredTunnel> tunnels;
  private final DirtySet unresolved;
  private final List<KernelChange> changes = new ArrayList<>();
  private @Nullable Set<MacAddress> localMacs;

  /** Entries that stay only because their host is not settled are added to {@code unresolved}. */
  EntryPlan(
      DesiredNetwork network,
      boolean learning,
      DeviceEntries actual,
      TunnelPorts ports,
      DesiredState desired,
      DirtySet unresolved) {
    this.network = network;
    this.learning = learning;
    this.device = network.vxlanName();
    this.actual = actual;
    this.ports = ports;
    this.settled = desired.settled();
    this.tunnels = desired.tunnels();
    this.unresolved = unresolved;
  }

  List<KernelChange> compareAll() {
    DirtySet all = new DirtySet();
    Set<MacAddress> macs = all.macs(device);
    macs.add(MacAddress.ZERO);
    macs.addAll(network.fdb().keySet());
    macs.addAll(actual.fdb().keySet());
    ports.addMacsTo(macs);
    all.ips(device).addAll(network.neighbours().keySet());
    all.ips(device).addAll(actual.neighbours().keySet());
    return compare(all);
  }

  List<KernelChange> compare(DirtySet dirty) {
    dirty.ips(device).forEach(this::putNeighbour);
    dirty.macs(device).forEach(this::putFdb);
    dirty.macs(device).forEach(this::removeFdb);
    dirty.ips(device).forEach(this::removeNeighbour);
    return changes;
  }

  private void putNeighbour(InetAddress ip) {
    MacAddress mac = network.neighbours().get(ip);
    if (mac != null && !mac.equals(actual.neighbours().get(ip))) {
      changes.add(new KernelChange.PutNeighbour(new Neighbour(device, ip, mac)));
    }
  }

  private void putFdb(MacAddress mac) {
    for (InetAddress vtep : except(wanted(mac), actual.destinations(mac))) {
      if (!mac.equals(MacAddress.ZERO)
          && actual.destinations(mac).stream().anyMatch(from -> isUnconfirmedMove(from, vtep))) {
        unresolved.macs(device).add(mac);
      } else {
        changes.add(new KernelChange.PutFdb(new FdbEntry(device, mac, vtep)));
      }
    }
    InetAddress peer = network.fdb().get(mac);
    if (!ports.taps.isEmpty() && !mac.equals(MacAddress.ZERO) && isInherited(mac)) {
      peer = actual.destinations(mac).getFirst(); // its bridge entry may have gone with a TAP port
    }
    if (peer != null) {
      BridgeFdbEntry entry = new BridgeFdbEntry(ports.portTo(peer), mac, true);
      if (!entry.equals(ports.entryOf(mac))) {
        changes.add(new KernelChange.PutBridgeFdb(entry.port(), mac));
      }
    }
  }

  /**
   * Whether a peer appears at a new address that no key exchange has confirmed. After a restart,
   * gossip may deliver an older address than the one that the kernel has (INV-NET-4).
   */
  private boolean isUnconfirmedMove(InetAddress from, InetAddress to) {
    return !settled.contains(from)
        && !settled.contains(to)
        && tunnels.stream().noneMatch(tunnel -> tunnel.peer().equals(from))
        && tunnels.stream()
            .anyMatch(tunnel -> tunnel.peer().equals(to) && tunnel.outbound() == null);
  }

  private void removeFdb(MacAddress mac) {
    if (network.fdb().containsKey(mac)) {
      return; // a put replaces the former destination
    }
    BridgeFdbEntry entry = ports.entryOf(mac);
    if (entry != null && (entry.fixed() || !learning) && !isInherited(mac)) {
      changes.add(new KernelChange.RemoveBridgeFdb(entry.port(), mac));
    }
    for (InetAddress vtep : except(actual.destinations(mac), wanted(mac))) {
      if (isInherited(mac, vtep)) {
        unresolved.macs(device).add(mac);
      } else {
        changes.add(new KernelChange.RemoveFdb(new FdbEntry(device, mac, vtep)));
      }
    }
  }

  private void removeNeighbour(InetAddress ip) {
    MacAddress mac = actual.neighbours().get(ip);
    if (mac == null || network.neighbours().containsKey(ip)) {
      return;
    }
    if (isInherited(mac)) {
      unresolved.ips(device).add(ip);
    } else {
      changes.add(new KernelChange.RemoveNeighbour(device, ip));
    }
  }

  private List<InetAddress> wanted(MacAddress mac) {
    if (mac.equals(MacAddress.ZERO)) {
      return network.floodTo();
    }
    InetAddress vtep = network.fdb().get(mac);
    return vtep == null ? List.of() : List.of(vtep);
  }

  private static Collection<InetAddress> except(List<InetAddress> all, List<InetAddress> others) {
    if (all.equals(others)) {
      return List.of();
    }
    Set<InetAddress> rest = new LinkedHashSet<>(all);
    others.forEach(rest::remove);
    return Collections.unmodifiableSet(rest);
  }

  private boolean isInherited(MacAddress mac) {
    return actual.destinations(mac).stream().anyMatch(vtep -> isInherited(mac, vtep));
  }

  /**
   * Whether an entry leads to a host that is not settled, and the MAC is nowhere else (INV-NET-4).
   */
  private boolean isInherited(MacAddress mac, InetAddress vtep) {
    if (settled.contains(vtep) || network.fdb().containsKey(mac)) {
      return false;
    }
    if (localMacs == null) {
      localMacs = new TreeSet<>(network.ports().stream().map(LocalPort::mac).toList());
    }
    return mac.equals(MacAddress.ZERO) || !localMacs.contains(mac);
  }
}
