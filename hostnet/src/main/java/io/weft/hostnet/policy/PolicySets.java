package io.weft.hostnet.policy;

import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.Settled;
import java.util.Collection;
import java.util.List;

/** One agent's policy sets, including what it inherits. */
final class PolicySets {
  final PreviousRun previous;
  final Elements elements = new Elements();
  private final InheritedConfirmations confirmations = new InheritedConfirmations();
  private boolean started;

  /** Begins with the elements found in the kernel. */
  PolicySets(Collection<SetElement> found) {
    previous = new PreviousRun(found);
    elements.inherit(previous.takePeers());
  }

  /** Whether the kernel has newer policies than the plan, and must be left alone. */
  boolean refuses(DesiredPolicy desired) {
    return !started && previous.isAheadOf(desired);
  }

  /** {@code settled} names the hosts that have reported their endpoints since the agent started. */
  SetContents update(DesiredPolicy desired, Settled settled) {
    if (!started) {
      confirmations.find(desired, previous, elements);
    }
    started = true;
    elements.update(confirmations.applyTo(desired));
    if (settled.byDefault()) {
      // A host that has not reported may still forward, and its policies still apply here.
      boolean needed =
          !desired.restored().isEmpty()
              || desired.networks().stream().anyMatch(this::hasUnconfirmed);
      elements.dropInherited(set -> !needed || !SetNames.describesRemotes(set));
    }
    desired
        .networks()
        .forEach(n -> elements.remotes(n.vni()).update(n, settled.equals(Settled.ALL)));
    elements.replace("revision", List.of(PreviousRun.revision(desired)));
    elements.replace(
        "unknown networks",
        desired.networks().stream().flatMap(n -> previous.isolation(n).stream()).toList());
    return elements.contents();
  }

  boolean hasUnconfirmed(FilterNetwork network) {
    return !elements
        .contents()
        .names(SetNames.peers(network.vni(), FilterNetwork.UNCONFIRMED))
        .isEmpty();
  }
}
