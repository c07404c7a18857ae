package io.weft.runtimes.cni;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.Service;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.RouteTables;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** CHECK and STATUS. Each throws a {@link PluginException} that names the first fault. */
final class CniChecks {
  private CniChecks() {}

  static void attachment(LocalEndpoint endpoint, String netns, CniResult previous) {
    EndpointRecord record = endpoint.record();
    String name = endpoint.ifName();
    List<IpPrefix> actual =
        Containers.inside(
            netns,
            inside -> {
              require(
                  inside
                      .link(name)
                      .filter(link -> link.up() && record.mac().equals(link.mac()))
                      .isPresent(),
                  name + " is missing or down, or has another MAC");
              return inside.addresses().stream()
                  .filter(a -> a.device().equals(name))
                  .map(InterfaceAddress::prefix)
                  .toList();
            });
    previous
        .addressesOf(name)
        .forEach(listed -> require(actual.contains(listed), name + " lacks the address " + listed));
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(netns))) {
      for (InetAddress address : record.ips()) {
        IpAddress ip = IpAddress.of(address);
        require(
            actual.stream().anyMatch(own -> own.ip().equals(ip)),
            name + " lacks the address " + ip);
        if (endpoint.options().defaultRoute() && previous.listsDefaultRoute(ip.isIpv6())) {
          require(
              namespace.call(() -> RouteTables.hasDefaultRoute(ip.isIpv6())),
              "the default route for " + ip + " is missing");
        }
      }
    }
    require(
        port(record)
            .filter(port -> port.up() && DeviceNames.bridge(record.vni()).equals(port.master()))
            .isPresent(),
        "the host's end of " + name + " is down or off its bridge");
  }

  static Optional<LinkState> port(EndpointRecord record) {
    try (Kernel host = LinuxKernel.open()) {
      return host.link(DeviceNames.port(record.id()));
    }
  }

  private static void require(boolean holds, String fault) {
    if (!holds) {
      throw new PluginException(Code.CHECK_FAILED, fault + "; recreate the container");
    }
  }

  static void status(CoreClient calls, Network network) {
    if (network.kind() == NetworkKind.OVERLAY && new Gateways(calls).of(network).isEmpty()) {
      Gateways.checkHost(network);
    }
    calls
        .look(core -> obstacle(core, network))
        .ifPresent(
            cause -> {
              throw new PluginException(Code.NOT_AVAILABLE, cause);
            });
  }

  private static Optional<String> obstacle(HostCore core, Network network) {
    if (network.kind() == NetworkKind.POOL || !core.registry().supports(Capability.GATEWAYS)) {
      return Optional.of("the plugin needs an overlay network and feature level 2");
    }
    LocalEndpoints local = core.controller(LocalEndpoints.class);
    long leased =
        core.registry().leasesOf(network.id(), local.self()).stream()
            .map(Lease::block)
            .filter(block -> !block.isIpv6() && !network.reserves(block))
            .mapToLong(block -> capacity(network, block))
            .sum();
    if (dynamic(network, addresses(network, local.lifecycle().inUse().stream())) < leased) {
      return Optional.empty();
    }
    if (!local.hasQuorum()) {
      return Optional.of("this host needs a new address block, and the registry has no quorum");
    }
    Stream<IpAddress> used =
        Stream.concat(
            addresses(network, core.endpoints().values().stream().flatMap(List::stream)),
            core.registry().services().stream().map(Service::address));
    long reserved = network.reserved() == null ? 0 : capacity(network, network.reserved());
    return dynamic(network, used) + reserved < capacity(network, network.subnet())
        ? Optional.empty()
        : Optional.of("network %s has no free address; remove endpoints".formatted(network.name()));
  }

  private static long capacity(Network network, IpPrefix range) {
    return LocalAddresses.capacity(network.subnet(), range).longValue();
  }

  private static Stream<IpAddress> addresses(Network network, Stream<EndpointRecord> endpoints) {
    return endpoints
        .filter(e -> e.networkId().equals(network.id()))
        .flatMap(e -> e.ips().stream())
        .map(IpAddress::of);
  }

  private static long dynamic(Network network, Stream<IpAddress> addresses) {
    return addresses.filter(ip -> network.subnet().contains(ip) && !network.reserves(ip)).count();
  }
}
