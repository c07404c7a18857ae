package io.weft.hostnet.policy;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.BridgeSettings;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import java.util.Map;

/**
 * Turns br_netfilter on for single bridges, so that policy does not depend on the global sysctl.
 */
final class BridgeNetfilter {
  private final Kernel host;

  BridgeNetfilter(Kernel host) {
    this.host = host;
  }

  /**
   * Enables br_netfilter on exactly the bridges that need it. A missing bridge is skipped, since
   * its creation triggers another call.
   */
  void apply(Layout layout) {
    Map<String, LinkState> links = host.snapshot().links();
    for (Layout.Network network : layout.networks()) {
      LinkState link = links.get(DeviceNames.bridge(network.vni()));
      boolean on =
          network.restricted()
              || network.routed()
              || links.containsKey(DeviceNames.SERVICES + network.vni());
      if (link != null && link.bridge() != null && link.hasNetfilter() != on) {
        host.change(new KernelChange.TuneBridge(link.name(), BridgeSettings.withNetfilter(on)));
      }
    }
  }
}
