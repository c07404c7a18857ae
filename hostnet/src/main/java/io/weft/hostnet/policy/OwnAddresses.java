package io.weft.hostnet.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The host's addresses outside Weft's networks.
 *
 * @param onBridges those by which it reaches containers on an engine's bridges, with their prefix
 *     lengths
 * @param hidden those that a container's rules never see as a source: the former, and the addresses
 *     of an engine's other bridges, which the engine masquerades
 */
public record OwnAddresses(Set<IpAddress> all, List<IpPrefix> onBridges, Set<IpAddress> hidden) {
  private static final Pattern ENGINE_BRIDGE =
      Pattern.compile("docker0|br-[0-9a-f]{12}|(cni-)?podman[0-9]+");

  public static final OwnAddresses NONE = new OwnAddresses(Set.of(), List.of(), Set.of());

  static OwnAddresses of(Kernel host, SidePorts side) {
    Map<String, LinkState> links = host.snapshot().links();
    Set<String> bridges = new HashSet<>(Set.of(DeviceNames.DOCKER_BRIDGE));
    side.owners()
        .keySet()
        .forEach(port ->
            Optional.ofNullable(links.get(port)).map(LinkState::master).ifPresent(bridges::add));
    List<InterfaceAddress> own =
        host.addresses().stream()
            .filter(address ->
                DeviceNames.vniOfBridge(address.device()).isEmpty()
                    && DeviceNames.vniOfExposed(address.device()).isEmpty())
            .toList();
    return new OwnAddresses(
        own.stream().map(address -> address.prefix().ip()).collect(Collectors.toSet()),
        own.stream()
            .filter(address -> bridges.contains(address.device()))
            .map(InterfaceAddress::prefix)
            .toList(),
        own.stream()
            .filter(address ->
                bridges.contains(address.device())
                    || ENGINE_BRIDGE.matcher(address.device()).matches())
            .map(address -> address.prefix().ip())
            .collect(Collectors.toSet()));
  }

  /** Whether an address belongs to another container on one of those bridges. */
  public boolean isNeighbour(IpAddress address) {
    return !all.contains(address)
        && onBridges.stream().anyMatch(bridge -> bridge.contains(address));
  }
}
