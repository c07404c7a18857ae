package io.weft.simulator.fleet.model;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.kernel.BridgeFdbEntry;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.Neighbour;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A kernel's forwarding and neighbour entries, indexed for the packet walk. */
public final class ForwardingIndex {
  private final Map<MacAddress, List<FdbEntry>> fdb;
  private final Map<MacAddress, List<BridgeFdbEntry>> bridgeFdb;
  private final Map<InetAddress, List<Neighbour>> neighbours;

  ForwardingIndex(KernelState state) {
    fdb = state.fdb().stream().collect(Collectors.groupingBy(FdbEntry::mac));
    bridgeFdb = state.bridgeFdb().stream().collect(Collectors.groupingBy(BridgeFdbEntry::mac));
    neighbours = state.neighbours().stream().collect(Collectors.groupingBy(Neighbour::ip));
  }

  public List<InetAddress> vteps(String vxlan, MacAddress mac) {
    List<InetAddress> found = new ArrayList<>();
    for (FdbEntry entry : fdb.getOrDefault(mac, List.of())) {
      if (entry.device().equals(vxlan)) {
        found.add(entry.vtep());
      }
    }
    return found;
  }

  List<BridgeFdbEntry> bridgeEntries(MacAddress mac) {
    return bridgeFdb.getOrDefault(mac, List.of());
  }

  public @Nullable MacAddress neighbour(String device, InetAddress ip) {
    for (Neighbour entry : neighbours.getOrDefault(ip, List.of())) {
      if (entry.device().equals(device)) {
        return entry.mac();
      }
    }
    return null;
  }
}
