package io.weft.vxlan.policy;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.util.HashMap;
import java.util.Map;

/**
 * Turns br_netfilter on for single bridges, so that policy does not depend on the global sysctl.
 */
public final class BridgeNetfilter {
  private static final int RTM_NEWLINK = 16;
  private static final int RTM_GETLINK = 18;
  private static final int IFINFO_BYTES = 16;
  private static final int IFLA_LINKINFO = 18;
  private static final int NF_CALL_IPTABLES = 36;
  private static final int NF_CALL_IP6TABLES = 37;

  private final Kernel host;
  private Map<Integer, Boolean> byIndex = Map.of();

  BridgeNetfilter(Kernel host) {
    this.host = host;
  }

  /** A bridge that does not exist yet is left for the call that its creation triggers. */
  void apply(Layout layout, boolean force) {
    Map<Integer, Boolean> desired = new HashMap<>();
    for (Layout.Network network : layout.networks()) {
      host.link(DeviceNames.bridge(network.vni()))
          .filter(link -> link.kind().equals(LinkState.BRIDGE))
          .ifPresent(
              link ->
                  desired.put(
                      link.index(),
                      network.restricted() || network.routed() || hasServices(network.vni())));
    }
    desired.forEach(
        (index, on) -> {
          if ((force && on) || !on.equals(byIndex.getOrDefault(index, false))) {
            set(index, on ? 1 : 0);
          }
        });
    byIndex = desired;
  }

  boolean hasServices(int vni) {
    return host.link(DeviceNames.SERVICES + vni).isPresent();
  }

  /** Turns it on for a bridge, without causing a notification if it is on already. */
  public static void enable(int index) {
    if (!isEnabled(index)) {
      set(index, 1);
    }
  }

  /** Whether it is on for this bridge, whatever the sysctl says. */
  public static boolean isEnabled(int index) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      NetlinkMessage link =
          socket.get(new MessageWriter(RTM_GETLINK, Netlink.ACK).u32(0).u32(index).u64(0));
      return link.attributes(IFINFO_BYTES).nested(IFLA_LINKINFO).nested(2).u8(NF_CALL_IPTABLES, 0)
          != 0;
    }
  }

  private static void set(int index, int value) {
    MessageWriter request = new MessageWriter(RTM_NEWLINK, Netlink.ACK).u32(0).u32(index).u64(0);
    int info = request.begin(IFLA_LINKINFO);
    int data = request.attributeString(1, LinkState.BRIDGE).begin(2);
    request
        .attributeU8(NF_CALL_IPTABLES, value)
        .attributeU8(NF_CALL_IP6TABLES, value)
        .end(data)
        .end(info);
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      socket.execute(request);
    }
  }
}
