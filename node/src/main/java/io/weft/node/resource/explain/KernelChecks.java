package io.weft.node.resource.explain;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.StepView;
import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Neighbour;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks devices, forwarding entries and sysctls. Call it in the host's namespace. */
final class KernelChecks {
  private static final String REPAIR_HINT =
      "the agent should repair this within seconds; if it does not, see 'weft doctor' on that host";

  private KernelChecks() {}

  static StepView iface(NetworkNamespace namespace, EndpointRecord endpoint, IpAddress address) {
    var step =
        new Expectation(
            "interface",
            "%s has %s on an interface that is up".formatted(endpoint.name(), address));
    String reattach = "restart the container, or detach and attach the endpoint";
    try (Kernel host = LinuxKernel.open();
        Kernel inside = LinuxKernel.open(namespace)) {
      LinkState link =
          inside.links().stream()
              .filter(l -> endpoint.mac().equals(l.mac()))
              .findFirst()
              .orElse(null);
      if (link == null) {
        return step.failed("no interface has the MAC address " + endpoint.mac(), reattach);
      }
      String name = link.name() + " in " + endpoint.name();
      if (!link.up()) {
        return step.failed(
            name + " is down", "run 'ip link set %s up' there".formatted(link.name()));
      }
      if (!deviceWith(inside, address).equals(Optional.of(link.name()))) {
        return step.failed(name + " lacks " + address, reattach);
      }
      String bridge = DeviceNames.bridge(endpoint.vni());
      LinkState port = host.link(DeviceNames.port(endpoint.id())).orElse(null);
      if (port == null
          || !port.up()
          || !bridge.equals(port.master())
          || host.link(bridge).filter(LinkState::up).isEmpty()) {
        return step.failed(name + " is not connected to the bridge " + bridge, REPAIR_HINT);
      }
      if (link.mtu() > port.mtu()) {
        return new Expectation("mtu", "an MTU of at most " + port.mtu())
            .failed(
                name + " has MTU " + link.mtu(),
                "run 'ip link set %s mtu %d' there".formatted(link.name(), port.mtu()));
      }
      return step.met("%s is up, MTU %d".formatted(name, link.mtu()));
    }
  }

  static List<StepView> entries(EndpointRecord remote, IpAddress address) {
    String device = DeviceNames.vxlan(remote.vni());
    var fdb = new Expectation("fdb", "%s forwards %s".formatted(device, remote.mac()));
    var neighbour =
        new Expectation("neighbour", "%s resolves to %s".formatted(address, remote.mac()));
    try (Kernel host = LinuxKernel.open()) {
      KernelState state = host.dump();
      return List.of(
          state.fdb().stream()
              .filter(e -> e.device().equals(device) && e.mac().equals(remote.mac()))
              .findFirst()
              .map(e -> bridged(fdb, e, state))
              .orElseGet(() -> fdb.failed("no entry", REPAIR_HINT)),
          state.neighbours().contains(new Neighbour(device, address.toInetAddress(), remote.mac()))
              ? neighbour.met(neighbour.expected())
              : neighbour.failed("no entry", REPAIR_HINT));
    }
  }

  /** Checks that the bridge also sends the MAC to the VXLAN device or to one of its TAP ports. */
  private static StepView bridged(Expectation fdb, FdbEntry entry, KernelState state) {
    return state.bridgeFdb().stream()
        .filter(e ->
            e.mac().equals(entry.mac()) && DeviceNames.tunnelOf(e.port()).equals(entry.device()))
        .findFirst()
        .flatMap(e -> state.link(e.port()))
        .map(port ->
            port.up()
                ? fdb.met(
                    "%s forwards %s to %s"
                        .formatted(port.name(), entry.mac(), IpAddress.of(entry.vtep())))
                : fdb.failed(port.name() + " is down", REPAIR_HINT))
        .orElseGet(() -> fdb.failed("no entry in the bridge", REPAIR_HINT));
  }

  /**
   * Checks that the host forwards the endpoint's traffic. Only traffic that leaves its network is
   * routed by the host; the overlay is bridged.
   */
  static StepView forwarding(NetworkNamespace namespace, EndpointRecord endpoint, IpAddress to) {
    var step =
        new Expectation(
            "forwarding", "the host routes between %s and %s".formatted(endpoint.name(), to));
    try (Kernel host = LinuxKernel.open();
        NetworkNamespace own = NetworkNamespace.current()) {
      if (deviceWith(host, to).isPresent()
          && host.link(DeviceNames.gateway(endpoint.id())).isPresent()) {
        return step.failed(
            "the default route does not lead to the endpoint's own host",
            "run 'weft expose' for its network, and use that address");
      }
      if (own.sameAs(namespace) || deviceWith(host, to).isPresent()) {
        return step.met("not needed: one side is the host itself");
      }
      Optional<String> uplink = deviceTowards(host, to);
      if (uplink.isEmpty()) {
        return step.failed("the host has no route to " + to, "add a route on the host");
      }
      // Containers leave through a bridge instead of a gateway link.
      Optional<String> downlink =
          host.link(DeviceNames.gateway(endpoint.id()))
              .map(LinkState::name)
              .or(() ->
                  namespace
                      .call(() -> SocketChecks.sourceFor(to))
                      .flatMap(source -> deviceTowards(host, source)));
      String global = to.isIpv6() ? "net/ipv6/conf/all/forwarding" : "net/ipv4/ip_forward";
      for (String device : List.of(uplink.get(), downlink.orElse(uplink.get()))) {
        String setting =
            (to.isIpv6() ? "net/ipv6/conf/%s/force_forwarding" : "net/ipv4/conf/%s/forwarding")
                .formatted(device);
        if (!isOn(setting) && !(to.isIpv6() && isOn(global))) {
          return step.failed(
              "forwarding is off on " + device,
              "run 'sysctl -w %s=1' on the host"
                  .formatted(isOn(global) ? setting : global.replace('/', '.')));
        }
      }
      return step.met("on, through " + uplink.get());
    }
  }

  static boolean isOwn(IpAddress address) {
    try (Kernel host = LinuxKernel.open()) {
      return deviceWith(host, address).isPresent();
    }
  }

  private static Optional<String> deviceTowards(Kernel host, IpAddress address) {
    return SocketChecks.sourceFor(address).flatMap(source -> deviceWith(host, source));
  }

  private static Optional<String> deviceWith(Kernel kernel, IpAddress address) {
    return kernel.addresses().stream()
        .filter(a -> a.prefix().ip().equals(address))
        .map(InterfaceAddress::device)
        .findFirst();
  }

  private static boolean isOn(String sysctl) {
    try {
      return !Files.readAllLines(Path.of("/proc/sys", sysctl)).getFirst().equals("0");
    } catch (IOException _) {
      return false;
    }
  }
}
