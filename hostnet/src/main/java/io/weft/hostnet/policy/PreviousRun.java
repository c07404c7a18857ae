package io.weft.hostnet.policy;

import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.SharedSets;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The policy state that the previous agent left in the kernel. A starting agent may know less
 * (INV-NET-4).
 */
final class PreviousRun {
  private static final int REVISION_BYTES = 16;

  private final Set<SetElement> local = new HashSet<>();
  private final List<SetElement> peers = new ArrayList<>();
  private final Set<String> setNames = new HashSet<>();
  private long revision = -1;
  private long owner;

  /** The elements that matter, from the kernel. */
  static Set<SetElement> read(Nftables nftables) {
    Predicate<String> sets =
        set ->
            SetNames.isClusterWide(set)
                || set.matches("revision|migrating|own[.]v[46]|(ports|isolated|docker|grant)-.*");
    Set<SetElement> owned = nftables.elements(Table.bridge(PolicyTables.OWNED), sets);
    return (owned.isEmpty() ? nftables.elements(Table.bridge(PolicyTables.PLAIN), sets) : owned)
        .stream().map(SharedSets::original).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  PreviousRun(Collection<SetElement> found) {
    for (SetElement element : found) {
      setNames.add(element.set());
      if (element.set().equals(SetNames.REVISION)) {
        ByteBuffer key = ByteBuffer.wrap(element.bytes());
        owner = key.getLong();
        revision = key.getLong();
      } else if (!element.set().startsWith(GrantRecords.PREFIX)) {
        (SetNames.isClusterWide(element.set()) ? peers : local).add(element);
      }
    }
  }

  static SetElement revision(DesiredPolicy desired) {
    return SetElement.of(
        SetNames.REVISION,
        ByteBuffer.allocate(REVISION_BYTES)
            .putLong(desired.owner())
            .putLong(desired.revision())
            .array());
  }

  boolean leftTables() {
    return revision >= 0;
  }

  /** The previous agent's peer elements, which are kept until every host has reported. */
  List<SetElement> takePeers() {
    List<SetElement> taken = List.copyOf(peers);
    peers.clear();
    return taken;
  }

  /**
   * Whether the previous agent enforced a newer policy revision of this cluster. That can happen
   * because the replica is used before it is saved.
   */
  boolean isAheadOf(DesiredPolicy desired) {
    return revision > desired.revision() && owner != 0 && owner == desired.owner();
  }

  /**
   * Whether the previous agent recorded the network's unconfirmed addresses. The set of unconfirmed
   * addresses exists only together with that of the remote members.
   */
  boolean recordedUnconfirmed(int vni) {
    return setNames.contains(SetNames.members(vni));
  }

  boolean hadAddress(String endpointId, InetAddress ip) {
    return local.contains(
        SetElement.of(
            SetNames.family(SetNames.OWN, ip instanceof Inet6Address),
            SetElement.device(DeviceNames.port(endpointId)),
            ip.getAddress()));
  }

  boolean had(String set, FilterNetwork.Port port) {
    return local.contains(SetElement.of(set, SetElement.device(port.port().deviceName())));
  }

  /** Whether the endpoint's ingress was filtered on the host. */
  boolean isolatedOnHost(FilterNetwork.Port port) {
    return had(SetNames.isolated(PolicyDirection.INGRESS), port) && !had(SetNames.MIGRATING, port);
  }

  /** Keeps the isolated endpoints of a network isolated while its policies are unknown. */
  List<SetElement> isolation(FilterNetwork network) {
    if (network.known()) {
      return List.of();
    }
    return network.ports().keySet().stream()
        .flatMap(id -> Stream.of(DeviceNames.port(id), DeviceNames.gateway(id)))
        .flatMap(device ->
            Stream.of(PolicyDirection.values())
                .map(direction ->
                    SetElement.of(SetNames.isolated(direction), SetElement.device(device))))
        .filter(local::contains)
        .toList();
  }
}
