package io.weft.simulator.fleet.model;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelSnapshot;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.VxlanSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Other software's devices, which Weft must not touch (INV-NET-3). */
public final class ForeignDevices {
  private static final String BRIDGE = "docker0";
  private static final String OVERLAY = "flannel.1";
  private static final Set<String> NAMES = Set.of(BRIDGE, OVERLAY);
  private static final MacAddress STATION = MacAddress.parse("0e:00:00:00:00:07");
  private static final int MTU = 1_450;
  private static final int FLANNEL_PORT = 8_472;

  private final List<Object> before;

  ForeignDevices(Kernel kernel, InetAddress local) {
    kernel.change(new KernelChange.CreateBridge(BRIDGE, MTU));
    kernel.change(
        new KernelChange.CreateVxlan(new VxlanSpec(OVERLAY, 1, local, FLANNEL_PORT, MTU, false)));
    kernel.change(new KernelChange.SetMaster(OVERLAY, BRIDGE));
    for (String name : NAMES) {
      kernel.change(new KernelChange.SetUp(name, true));
    }
    kernel.change(new KernelChange.PutFdb(new FdbEntry(OVERLAY, STATION, local)));
    kernel.change(new KernelChange.PutNeighbour(new Neighbour(OVERLAY, local, STATION)));
    before = of(kernel.snapshot());
  }

  /** Whether the foreign devices are unchanged in this snapshot. */
  boolean areIn(KernelSnapshot state) {
    return of(state).equals(before);
  }

  public static boolean owns(String device) {
    return NAMES.contains(device);
  }

  private static List<Object> of(KernelSnapshot state) {
    List<Object> found = new ArrayList<>();
    for (String name : NAMES) {
      found.add(Optional.ofNullable(state.links().get(name)));
      found.add(state.entriesOf(name));
    }
    return found;
  }
}
