package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DeviceNames;
import java.net.InetAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One change to the kernel's network configuration. Devices are named; whoever applies a change
 * finds the device's number at that moment. {@code Put} creates or replaces; {@code Remove} of what
 * is not there is no error.
 */
public sealed interface KernelChange {

  /** The device that it changes; empty for most routing rules. */
  String device();

  /** Describes the change in a phrase that can follow "cannot": {@code put fdb on wfx77}. */
  default String words() {
    String name = getClass().getSimpleName().replaceAll("(?<=[a-z0-9])(?=[A-Z])", " ");
    return name.toLowerCase(Locale.ROOT) + (device().isEmpty() ? "" : " on " + device());
  }

  /** Creates a bridge, down, without STP or multicast snooping. */
  record CreateBridge(String device, int mtu) implements KernelChange {}

  /** Creates a VXLAN device in the kernel's own namespace, down. */
  record CreateVxlan(VxlanSpec spec) implements KernelChange {
    @Override
    public String device() {
      return spec.name();
    }
  }

  /** Creates a TAP port, down. On Linux only the encryptor can, since it holds the device. */
  record CreateTap(int vni, int queue) implements KernelChange {
    @Override
    public String device() {
      return DeviceNames.tap(vni, queue);
    }
  }

  /** Creates a veth pair, both ends down. */
  record CreateVeth(VethSpec spec) implements KernelChange {
    @Override
    public String device() {
      return spec.name();
    }
  }

  /**
   * Creates a macvlan device on {@code device}, down, in the namespace behind an open file
   * descriptor.
   */
  record CreateMacvlan(String device, String name, int namespaceFd) implements KernelChange {}

  /** Sets the free text that the kernel keeps with a device. */
  record SetAlias(String device, String alias) implements KernelChange {}

  /** Deletes a device; of a veth pair also the far end. */
  record DeleteLink(String device) implements KernelChange {}

  /** Brings a device up or down. */
  record SetUp(String device, boolean up) implements KernelChange {}

  /** Sets the MTU in octets. */
  record SetMtu(String device, int mtu) implements KernelChange {}

  /** Sets the Ethernet address. */
  record SetMac(String device, MacAddress mac) implements KernelChange {}

  /** Makes the device a port of the bridge, or of none when null. */
  record SetMaster(String device, @Nullable String bridge) implements KernelChange {}

  /** Disables IPv6 address autoconfiguration on the device. */
  record NoIpv6Autoconf(String device) implements KernelChange {}

  /** Applies Weft's options to a bridge. */
  record TuneBridge(String device, BridgeSettings settings) implements KernelChange {}

  /** Applies Weft's options to a bridge port. */
  record TunePort(String device, PortSettings settings) implements KernelChange {}

  /** Moves a device to the namespace behind an open file descriptor. */
  record MoveToNamespace(String device, int namespaceFd) implements KernelChange {}

  /** Adds an address to a device (IPv6: without duplicate address detection). */
  record PutAddress(String device, IpPrefix prefix) implements KernelChange {}

  /** Removes an address from a device. */
  record RemoveAddress(String device, IpPrefix prefix) implements KernelChange {}

  /** Adds or replaces a route. */
  record PutRoute(Route route) implements KernelChange {
    @Override
    public String device() {
      return route.device();
    }
  }

  /** Removes a route. */
  record RemoveRoute(Route route) implements KernelChange {
    @Override
    public String device() {
      return route.device();
    }
  }

  /** Adds a routing rule after those of the same priority. */
  record PutRule(RoutingRule rule) implements KernelChange {
    @Override
    public String device() {
      return rule.device();
    }
  }

  /** Removes a routing rule. */
  record RemoveRule(RoutingRule rule) implements KernelChange {
    @Override
    public String device() {
      return rule.device();
    }
  }

  /** Writes a sysctl, if it exists. */
  record SetSysctl(Sysctl sysctl, int value) implements KernelChange {
    @Override
    public String device() {
      return sysctl.device();
    }
  }

  /** Clears IFF_NOARP, with which endpoints' ports are created. */
  record EnableArp(String device) implements KernelChange {}

  /** Adds or replaces a permanent neighbour. */
  record PutNeighbour(Neighbour neighbour) implements KernelChange {
    @Override
    public String device() {
      return neighbour.device();
    }
  }

  /** Answers neighbour solicitations for an address, until the device goes down. */
  record ProxyNeighbour(String device, InetAddress ip) implements KernelChange {}

  /** Removes a neighbour. */
  record RemoveNeighbour(String device, InetAddress ip) implements KernelChange {}

  /**
   * Adds a forwarding entry. It replaces the MAC's previous entry, except that the zero MAC can
   * have several.
   */
  record PutFdb(FdbEntry entry) implements KernelChange {
    @Override
    public String device() {
      return entry.device();
    }
  }

  /** Removes an entry. */
  record RemoveFdb(FdbEntry entry) implements KernelChange {
    @Override
    public String device() {
      return entry.device();
    }
  }

  /** Adds or replaces a fixed entry of the bridge that {@code device} is a port of. */
  record PutBridgeFdb(String device, MacAddress mac) implements KernelChange {}

  /** Removes an entry of the bridge that {@code device} is a port of. */
  record RemoveBridgeFdb(String device, MacAddress mac) implements KernelChange {}
}
