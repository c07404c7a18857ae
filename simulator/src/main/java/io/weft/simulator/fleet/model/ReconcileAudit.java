package io.weft.simulator.fleet.model;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.kernel.DeviceEntries;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.reconcile.ReconcilePlan;
import io.weft.vxlan.reconcile.Reconciler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Plans a full reconcile, which must find nothing to change after an incremental one (INV-NET-3).
 *
 * <p>The reconciler looks up each entry in several trees, which is too slow to repeat for thousands
 * of entries after every plan. A large network's tables are therefore compared here first, in one
 * pass. If they match exactly, the reconciler gets only the network's devices and flood list.
 */
final class ReconcileAudit {
  private static final int LARGE_NETWORK_ENTRIES = 256;

  private final Reconciler reconciler;

  ReconcileAudit(Reconciler reconciler) {
    this.reconciler = reconciler;
  }

  ReconcilePlan plan(DesiredState desired, KernelSnapshot actual) {
    List<DesiredNetwork> networks = new ArrayList<>();
    PersistentMap<String, DeviceEntries> entries = actual.entries();
    for (DesiredNetwork network : desired.networks()) {
      DeviceEntries own = actual.entriesOf(network.vxlanName());
      if (network.fdb().size() > LARGE_NETWORK_ENTRIES && matches(network, own)) {
        networks.add(withoutEntries(network));
        entries = entries.with(network.vxlanName(), floodListOf(own));
      } else {
        networks.add(network);
      }
    }
    return reconciler.plan(
        desired.withNetworks(networks), new KernelSnapshot(actual.links(), entries));
  }

  private static boolean matches(DesiredNetwork network, DeviceEntries actual) {
    var unicast = actual.fdb().without(MacAddress.ZERO);
    if (unicast.size() != network.fdb().size() || unicast.size() != actual.bridgeFdb().size()) {
      return false;
    }
    var forwarded = unicast.entrySet().iterator();
    var bridged = actual.bridgeFdb().entrySet().iterator();
    for (var wanted : network.fdb().entrySet()) {
      if (!forwarded.next().equals(Map.entry(wanted.getKey(), List.of(wanted.getValue())))
          || !bridged.next().equals(Map.entry(wanted.getKey(), true))) {
        return false;
      }
    }
    return List.copyOf(network.neighbours().entrySet())
        .equals(List.copyOf(actual.neighbours().entrySet()));
  }

  private static DesiredNetwork withoutEntries(DesiredNetwork network) {
    return new DesiredNetwork(
        network.vni(),
        network.mtu(),
        network.portsByDevice(),
        PersistentMap.empty(),
        DeviceEntries.NONE.neighbours(),
        network.floodTo(),
        network.floodAndLearn(),
        network.routing());
  }

  private static DeviceEntries floodListOf(DeviceEntries entries) {
    DeviceEntries none = DeviceEntries.NONE;
    return new DeviceEntries(
        none.fdb().with(MacAddress.ZERO, entries.fdb().get(MacAddress.ZERO)),
        none.bridgeFdb(),
        none.neighbours());
  }
}
