package io.weft.vxlan.gateway;

import static java.util.stream.Collectors.toSet;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/** A snapshot of the host's interfaces, by role. */
public record HostLinks(List<LinkState> all, List<InterfaceAddress> addresses) {
  List<LinkState> gateways() {
    return all.stream().filter(HostLinks::isGateway).toList();
  }

  List<LinkState> exposed() {
    return all.stream().filter(HostLinks::isExposed).toList();
  }

  /** Interfaces that lead away from this host and its containers. */
  public List<LinkState> uplinks() {
    Set<String> addressed = addresses.stream().map(InterfaceAddress::device).collect(toSet());
    return all.stream()
        .filter(link -> link.master() == null && addressed.contains(link.name()))
        .filter(link -> !link.name().equals("lo") && !isGateway(link) && !isExposed(link))
        .filter(link -> DeviceNames.vniOfBridge(link.name()).isEmpty() && !isContainerBridge(link))
        .toList();
  }

  List<InetAddress> addressesOf(LinkState link) {
    return addresses.stream()
        .filter(address -> address.device().equals(link.name()))
        .map(address -> address.prefix().address())
        .toList();
  }

  boolean hasIpv6Gateway() {
    return addresses.stream()
        .anyMatch(a -> DeviceNames.isGateway(a.device()) && a.prefix().isIpv6());
  }

  /** Such as docker_gwbridge, where containers of every Weft network have a second interface. */
  private boolean isContainerBridge(LinkState link) {
    return link.kind().equals(LinkState.BRIDGE)
        && all.stream()
            .filter(port -> link.name().equals(port.master()))
            .allMatch(HostLinks::isVeth);
  }

  private static boolean isGateway(LinkState link) {
    return isVeth(link) && DeviceNames.isGateway(link.name());
  }

  private static boolean isExposed(LinkState link) {
    return isVeth(link) && DeviceNames.vniOfExposed(link.name()).isPresent();
  }

  private static boolean isVeth(LinkState link) {
    return link.kind().equals(LinkState.VETH);
  }
}
