package io.weft.vxlan.kernel;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DeviceNames;
import org.jspecify.annotations.Nullable;

/**
 * A network device as the kernel reports it (RTM_NEWLINK, {@code linux/if_link.h}).
 *
 * @param index the kernel's number for it, unique in its namespace
 * @param name its name
 * @param kind {@code bridge}, {@code vxlan}, {@code veth}, ...; empty for physical devices and the
 *     loopback
 * @param mtu octets
 * @param mac its Ethernet address; null when it has none
 * @param up whether it is administratively up (IFF_UP)
 * @param arp false with IFF_NOARP
 * @param master name of the bridge it is a port of; null when none
 * @param ipv6Autoconf whether the kernel autoconfigures IPv6 addresses on it
 * @param alias free text set by its creator (IFLA_IFALIAS); empty when none
 * @param vxlan settings, of a VXLAN device only
 * @param bridge settings, of a bridge only
 * @param port settings as a bridge's port, of a port only
 * @param peer its other end, if that is in another namespace
 */
public record LinkState(
    int index,
    String name,
    String kind,
    int mtu,
    @Nullable MacAddress mac,
    boolean up,
    boolean arp,
    @Nullable String master,
    boolean ipv6Autoconf,
    String alias,
    @Nullable VxlanSettings vxlan,
    @Nullable BridgeSettings bridge,
    @Nullable PortSettings port,
    @Nullable Peer peer) {
  /** An interface index, and this namespace's ID for the namespace that has it. */
  public record Peer(int index, int namespace) {}

  /** Kind of a bridge. */
  public static final String BRIDGE = "bridge";

  /** Kind of a VXLAN device. */
  public static final String VXLAN = "vxlan";

  /** Kind of a veth device. */
  public static final String VETH = "veth";

  /** Kind of a TUN or TAP device that lasts only while a process holds it, as Weft's do. */
  public static final String TUN = "tun";

  /** Whether this is one of Weft's VXLAN devices or TAP ports. */
  public boolean isTunnelPort() {
    return isTap() || (vxlan != null && DeviceNames.vniOfVxlan(name).isPresent());
  }

  public boolean isTap() {
    return kind.equals(TUN) && DeviceNames.vniOfTap(name).isPresent();
  }

  public LinkState withPeer(@Nullable Peer other) {
    return new LinkState(
        index,
        name,
        kind,
        mtu,
        mac,
        up,
        arp,
        master,
        ipv6Autoconf,
        alias,
        vxlan,
        bridge,
        port,
        other);
  }

  public boolean hasNetfilter() {
    return bridge != null && bridge.netfilter();
  }
}
