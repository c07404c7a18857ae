package io.weft.vxlan.reconcile;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.BridgeFdbEntry;
import io.weft.vxlan.kernel.ChangeFailure;
import io.weft.vxlan.kernel.DeviceEntries;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.PortSettings;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Plans one network's TAP ports, and which port each remote MAC's bridge entry belongs on. */
final class TunnelPorts {
  /** The TAP ports that the network should have, by queue. */
  final List<String> taps = new ArrayList<>();

  private final DesiredNetwork network;
  private final TapLayout layout;

  /** The bridge's entries for each port, once the planned changes to devices are made. */
  private final Map<String, PersistentMap<MacAddress, Boolean>> entries = new TreeMap<>();

  TunnelPorts(DesiredNetwork network, TapLayout layout) {
    this.network = network;
    this.layout = layout;
    for (int queue = 0; queue < layout.countFor(network); queue++) {
      taps.add(DeviceNames.tap(network.vni(), queue));
    }
  }

  static List<LinkState> existing(KernelSnapshot actual, String prefix) {
    List<LinkState> found =
        new ArrayList<>(actual.links().range(prefix, prefix + Character.MAX_VALUE).values());
    found.removeIf(link -> !link.isTap());
    return found;
  }

  /** Plans the TAP ports. Call after planning the VXLAN device, with the entries that it keeps. */
  void plan(KernelSnapshot actual, DeviceEntries vxlan, List<KernelChange> changes) {
    PersistentMap<MacAddress, Boolean> onVxlan = vxlan.bridgeFdb();
    for (LinkState link : existing(actual, DeviceNames.tapPrefix(network.vni()))) {
      if (!taps.contains(link.name())) {
        for (MacAddress mac : actual.entriesOf(link.name()).bridgeFdb().keySet()) {
          changes.add(new KernelChange.PutBridgeFdb(network.vxlanName(), mac));
          onVxlan = onVxlan.with(mac, true);
        }
        changes.add(new KernelChange.DeleteLink(link.name()));
      }
    }
    entries.put(network.vxlanName(), onVxlan);
    for (int queue = 0; queue < taps.size(); queue++) {
      planTap(queue, actual, changes);
    }
  }

  private void planTap(int queue, KernelSnapshot actual, List<KernelChange> changes) {
    String name = taps.get(queue);
    LinkState link = actual.links().get(name);
    if (link == null) {
      changes.add(new KernelChange.CreateTap(network.vni(), queue));
    }
    if (link == null || link.ipv6Autoconf()) {
      changes.add(new KernelChange.NoIpv6Autoconf(name));
    }
    if (link == null || link.mtu() != network.mtu()) {
      changes.add(new KernelChange.SetMtu(name, network.mtu()));
    }
    PortSettings settings = null;
    if (link != null && network.bridgeName().equals(link.master())) {
      settings = link.port();
      entries.put(name, actual.entriesOf(name).bridgeFdb());
    } else {
      changes.add(new KernelChange.SetMaster(name, network.bridgeName()));
    }
    if (!PortSettings.TAP.equals(settings)) {
      changes.add(new KernelChange.TunePort(name, PortSettings.TAP));
    }
    if (link == null || !link.up()) {
      changes.add(new KernelChange.SetUp(name, true));
    }
  }

  String portTo(InetAddress peer) {
    return taps.isEmpty() ? network.vxlanName() : taps.get(layout.queueOf().applyAsInt(peer));
  }

  void addMacsTo(Set<MacAddress> macs) {
    entries.values().forEach(onPort -> macs.addAll(onPort.keySet()));
  }

  @Nullable BridgeFdbEntry entryOf(MacAddress mac) {
    for (var port : entries.entrySet()) {
      Boolean fixed = port.getValue().get(mac);
      if (fixed != null) {
        return new BridgeFdbEntry(port.getKey(), mac, fixed);
      }
    }
    return null;
  }

  /** While a TAP port cannot be set up, the VXLAN device carries its traffic. */
  static List<KernelChange> detours(List<ChangeFailure> failures) {
    List<KernelChange> changes = new ArrayList<>();
    for (ChangeFailure failure : failures) {
      if (failure.change() instanceof KernelChange.PutBridgeFdb(String port, MacAddress mac)
          && DeviceNames.vniOfTap(port).isPresent()) {
        changes.add(new KernelChange.PutBridgeFdb(DeviceNames.tunnelOf(port), mac));
      }
    }
    return changes;
  }
}
