package io.weft.vxlan.driver;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.user.Encryptor;
import io.weft.vxlan.user.FdbUpdate;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the VXLAN devices' forwarding entries to the encryptor. The source is the kernel, not
 * the plan, since the kernel also has the entries inherited from a previous agent (INV-NET-4).
 */
final class FdbSync {
  private record Sent(int vxlanIndex, PersistentMap<MacAddress, List<InetAddress>> fdb) {}

  private static final Sent NOTHING = new Sent(0, PersistentMap.empty());

  private final Encryptor encryptor;
  private Map<Integer, Sent> sent = new HashMap<>();

  FdbSync(Encryptor encryptor) {
    this.encryptor = encryptor;
  }

  /**
   * Forgets what was sent for a network. Call for a new VXLAN device, which may get the index of
   * the one that it replaces.
   */
  void invalidate(int vni) {
    sent.replace(vni, NOTHING);
  }

  void apply(DesiredState desired, KernelSnapshot actual) {
    Map<Integer, Sent> next = new HashMap<>();
    List<FdbUpdate> updates = new ArrayList<>();
    for (DesiredNetwork network : desired.networks()) {
      Sent now = read(network, actual);
      next.put(network.vni(), now);
      FdbUpdate update = diff(network.vni(), sent.get(network.vni()), now);
      if (update.replace() || !update.peers().isEmpty()) {
        updates.add(update);
      }
    }
    for (int vni : sent.keySet()) {
      if (!next.containsKey(vni)) {
        updates.add(diff(vni, null, NOTHING));
      }
    }
    if (!updates.isEmpty()) {
      boolean complete = sent.isEmpty();
      sent = new HashMap<>(); // after a failure, send everything again
      encryptor.update(updates, complete);
    }
    sent = next;
  }

  /**
   * Reads a network's forwarding entries. Without entries, the encryptor delivers through the VXLAN
   * device.
   */
  private Sent read(DesiredNetwork network, KernelSnapshot actual) {
    LinkState vxlan = actual.links().get(network.vxlanName());
    if (vxlan == null || !vxlan.isTunnelPort()) {
      return NOTHING;
    }
    for (int queue = 0; queue < encryptor.ports(); queue++) {
      LinkState tap = actual.links().get(DeviceNames.tap(network.vni(), queue));
      if (tap == null || !tap.isTap() || !tap.up() || !network.bridgeName().equals(tap.master())) {
        return new Sent(vxlan.index(), NOTHING.fdb());
      }
    }
    return new Sent(vxlan.index(), actual.entriesOf(vxlan.name()).fdb());
  }

  private static FdbUpdate diff(int vni, @Nullable Sent before, Sent now) {
    boolean replace = before == null || before.vxlanIndex() != now.vxlanIndex();
    Map<MacAddress, Optional<InetAddress>> peers = new HashMap<>();
    now.fdb()
        .diff(
            before == null || replace ? NOTHING.fdb() : before.fdb(),
            (mac, _, vteps) -> peers.put(mac, Optional.ofNullable(vteps).map(List::getFirst)));
    peers.remove(MacAddress.ZERO); // the flood list
    return new FdbUpdate(vni, now.vxlanIndex(), replace, peers);
  }
}
