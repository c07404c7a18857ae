package io.weft.runtimes.cni;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.health.AttachReadiness;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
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
        .read(core -> AttachReadiness.obstacle(core, network))
        .ifPresent(cause -> {
          throw new PluginException(Code.NOT_AVAILABLE, cause);
        });
  }
}
