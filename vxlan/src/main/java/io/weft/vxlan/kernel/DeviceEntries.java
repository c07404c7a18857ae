package io.weft.vxlan.kernel;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The forwarding and neighbour entries of one device.
 *
 * @param fdb a VXLAN device's sorted destinations for each MAC; only flooded MACs have several
 * @param bridgeFdb the bridge's entries for this port, and whether each is static and sticky
 * @param neighbours the permanent neighbours
 */
public record DeviceEntries(
    PersistentMap<MacAddress, List<InetAddress>> fdb,
    PersistentMap<MacAddress, Boolean> bridgeFdb,
    PersistentMap<InetAddress, MacAddress> neighbours) {

  /** No entries, as on a new device. */
  public static final DeviceEntries NONE =
      new DeviceEntries(
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(AddressOrder.BY_OCTETS));

  /** Where frames to this MAC are sent. */
  public List<InetAddress> destinations(MacAddress mac) {
    return fdb.getOrDefault(mac, List.of());
  }

  /** The entries once the kernel has accepted a change to one of them. */
  public DeviceEntries after(KernelChange change) {
    return switch (change) {
      case KernelChange.PutFdb c -> withFdb(c.entry(), true);
      case KernelChange.RemoveFdb c -> withFdb(c.entry(), false);
      case KernelChange.PutBridgeFdb c -> withBridgeFdb(c.mac(), true);
      case KernelChange.RemoveBridgeFdb c -> withBridgeFdb(c.mac(), null);
      case KernelChange.PutNeighbour c -> withNeighbour(c.neighbour().ip(), c.neighbour().mac());
      case KernelChange.RemoveNeighbour c -> withNeighbour(c.ip(), null);
      default -> this;
    };
  }

  /**
   * A copy without the bridge's entries, which the kernel flushes when the port leaves its bridge.
   */
  public DeviceEntries withoutBridgeFdb() {
    return new DeviceEntries(fdb, NONE.bridgeFdb, neighbours);
  }

  /** A copy without neighbours. The kernel flushes even permanent ones when a device goes down. */
  public DeviceEntries withoutNeighbours() {
    return new DeviceEntries(fdb, bridgeFdb, NONE.neighbours);
  }

  DeviceEntries withFdb(FdbEntry entry, boolean present) {
    MacAddress mac = entry.mac();
    boolean flooded = mac.equals(MacAddress.ZERO) || (mac.octets()[0] & 1) != 0;
    List<InetAddress> vteps = new ArrayList<>(present && !flooded ? List.of() : destinations(mac));
    vteps.remove(entry.vtep());
    if (present) {
      vteps.add(entry.vtep());
      vteps.sort(AddressOrder.BY_OCTETS);
    }
    return new DeviceEntries(
        fdb.with(mac, vteps.isEmpty() ? null : List.copyOf(vteps)), bridgeFdb, neighbours);
  }

  DeviceEntries withBridgeFdb(MacAddress mac, @Nullable Boolean fixed) {
    return new DeviceEntries(fdb, bridgeFdb.with(mac, fixed), neighbours);
  }

  DeviceEntries withNeighbour(InetAddress ip, @Nullable MacAddress mac) {
    return new DeviceEntries(fdb, bridgeFdb, neighbours.with(ip, mac));
  }
}
