package io.weft.hostnet.policy;

import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterNetwork.Identity;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps {@link DesiredPolicy#restored} endpoints confirmed if the previous agent's tables show that
 * they were. Remote checks from outdated saved policies would cut allowed flows (INV-POL-2).
 */
final class InheritedConfirmations {
  private final Map<InetAddress, String> owners = new HashMap<>();

  /**
   * Finds the previous agent's confirmations. Must run before the first plan replaces the inherited
   * elements.
   */
  void find(DesiredPolicy first, PreviousRun previous, Elements elements) {
    for (FilterNetwork network : first.networks()) {
      if (!previous.recordedUnconfirmed(network.vni())) {
        continue;
      }
      for (var entry : network.addresses().entrySet()) {
        InetAddress ip = entry.getKey();
        String id = entry.getValue().localId();
        if (id != null && previous.hadAddress(id, ip)) {
          Set<SetElement> expected = new HashSet<>();
          Elements.ofAddress(network.vni(), ip, confirmed(entry.getValue()), expected::add);
          // Any other element means that it was unconfirmed, or has lost a label since.
          if (expected.containsAll(elements.inheritedFor(ip))) {
            owners.put(ip, id);
          }
        }
      }
    }
  }

  List<FilterNetwork> applyTo(DesiredPolicy desired) {
    owners.values().retainAll(desired.restored());
    return owners.isEmpty()
        ? desired.networks()
        : desired.networks().stream().map(this::applyTo).toList();
  }

  private FilterNetwork applyTo(FilterNetwork network) {
    var addresses = network.addresses();
    for (var entry : owners.entrySet()) {
      Identity owner = addresses.get(entry.getKey());
      if (owner != null && entry.getValue().equals(owner.localId())) {
        addresses = addresses.with(entry.getKey(), confirmed(owner));
      }
    }
    return new FilterNetwork(
        network.vni(),
        network.known(),
        network.policies(),
        network.ports(),
        addresses,
        network.gateway(),
        network.preserved(),
        network.catalog(),
        network.subnets());
  }

  private static Identity confirmed(Identity owner) {
    return new Identity(
        owner.localId(),
        owner.mac(),
        owner.allowed(),
        owner.groups().stream().filter(group -> !group.equals(FilterNetwork.UNCONFIRMED)).toList(),
        owner.namedPorts());
  }
}
