package io.weft.simulator.fleet.model;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.kernel.KernelSnapshot;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up a kernel's forwarding and neighbour entries for the packet walk. */
public final class ForwardingIndex {
  private final KernelSnapshot state;

  ForwardingIndex(KernelSnapshot state) {
    this.state = state;
  }

  public List<InetAddress> vteps(String vxlan, MacAddress mac) {
    return state.entriesOf(vxlan).destinations(mac);
  }

  /** The bridge ports that have an entry for this MAC. */
  List<String> bridgePorts(MacAddress mac) {
    return state.entries().keySet().stream()
        .filter(port -> state.entriesOf(port).bridgeFdb().containsKey(mac))
        .toList();
  }

  public @Nullable MacAddress neighbour(String device, InetAddress ip) {
    return state.entriesOf(device).neighbours().get(ip);
  }
}
