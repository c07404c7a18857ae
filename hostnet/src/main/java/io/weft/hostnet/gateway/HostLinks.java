package io.weft.hostnet.gateway;

import static java.util.stream.Collectors.toSet;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A snapshot of the host's interfaces, by role. */
public final class HostLinks {
  private Map<String, LinkState> all;
  private List<InterfaceAddress> source;

  private final List<InterfaceAddress> addresses = new ArrayList<>();

  private final List<LinkState> gateways = new ArrayList<>();
  private final List<LinkState> exposed = new ArrayList<>();
  private final List<LinkState> uplinks = new ArrayList<>();
  private boolean ipv6Gateway;

  /** Classifies these links, given by name. */
  public HostLinks(Map<String, LinkState> all, List<InterfaceAddress> source) {
    this.all = all;
    this.source = source;
    for (InterfaceAddress address : source) {
      if (DeviceNames.isGateway(address.device())) {
        ipv6Gateway |= address.prefix().isIpv6();
      } else {
        addresses.add(address);
      }
    }
    Set<String> addressed = addresses.stream().map(InterfaceAddress::device).collect(toSet());
    for (LinkState link : all.values()) {
      if (isGateway(link)) {
        gateways.add(link);
      } else if (isExposed(link)) {
        exposed.add(link);
      } else if (link.master() == null && addressed.contains(link.name()) && leadsAway(link)) {
        uplinks.add(link);
      }
    }
  }

  /** The roles for this state, reusing these if it is unchanged. */
  HostLinks update(Map<String, LinkState> links, List<InterfaceAddress> current) {
    if (!all.equals(links) || !source.equals(current)) {
      return new HostLinks(links, current);
    }
    // After a resync they are equal but share nothing, and would compare slowly from then on.
    all = links;
    source = current;
    return this;
  }

  List<LinkState> gateways() {
    return gateways;
  }

  List<LinkState> exposed() {
    return exposed;
  }

  /** Interfaces that lead away from this host and its containers. */
  public List<LinkState> uplinks() {
    return uplinks;
  }

  /** All addresses but those of gateway links. */
  public List<InterfaceAddress> addresses() {
    return addresses;
  }

  private boolean leadsAway(LinkState link) {
    return !link.name().equals("lo")
        && DeviceNames.vniOfBridge(link.name()).isEmpty()
        && !isContainerBridge(link);
  }

  List<InetAddress> addressesOf(LinkState link) {
    return addresses.stream()
        .filter(address -> address.device().equals(link.name()))
        .map(address -> address.prefix().address())
        .toList();
  }

  boolean hasIpv6Gateway() {
    return ipv6Gateway;
  }

  /**
   * Whether the link is a bridge with only veth ports, such as docker_gwbridge, where containers of
   * every Weft network have their way out.
   */
  private boolean isContainerBridge(LinkState link) {
    return link.kind().equals(LinkState.BRIDGE)
        && all.values().stream()
            .filter(port -> link.name().equals(port.master()))
            .allMatch(HostLinks::isVeth);
  }

  static boolean isGateway(LinkState link) {
    return isVeth(link) && DeviceNames.isGateway(link.name());
  }

  private static boolean isExposed(LinkState link) {
    return isVeth(link) && DeviceNames.vniOfExposed(link.name()).isPresent();
  }

  private static boolean isVeth(LinkState link) {
    return link.kind().equals(LinkState.VETH);
  }
}
