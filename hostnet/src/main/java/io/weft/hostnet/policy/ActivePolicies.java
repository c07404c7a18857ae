package io.weft.hostnet.policy;

import io.weft.linux.nftables.SetContents;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the policies that select a known endpoint. No packet could reach the others' rules. */
final class ActivePolicies {
  private ActivePolicies() {}

  static List<FilterPolicy> of(FilterNetwork network, SetContents contents) {
    Map<String, Boolean> groups = new HashMap<>();
    return network.policies().stream()
        .filter(p -> groups.computeIfAbsent(p.group(), g -> hasMembers(network.vni(), g, contents)))
        .toList();
  }

  /** Whether a policy that selects one of the former ports was added, changed or removed. */
  static boolean changedForPorts(FilterNetwork before, FilterNetwork now) {
    if (now.policies().equals(before.policies())) {
      return false;
    }
    Set<String> groups = new HashSet<>();
    before.ports().values().forEach(port -> groups.addAll(port.identity().groups()));
    return !selecting(groups, before).equals(selecting(groups, now));
  }

  private static List<FilterPolicy> selecting(Set<String> groups, FilterNetwork network) {
    return network.policies().stream().filter(p -> groups.contains(p.group())).toList();
  }

  private static boolean hasMembers(int vni, String group, SetContents contents) {
    return !contents.of(SetNames.selected(vni, group)).isEmpty()
        || !contents.of(SetNames.remotes(vni, group)).isEmpty();
  }
}
