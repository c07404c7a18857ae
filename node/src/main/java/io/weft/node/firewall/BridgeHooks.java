package io.weft.node.firewall;

import io.weft.hostnet.policy.BrNetfilterModule;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether br_netfilter puts a bridge's traffic through the host's IP firewall. */
public final class BridgeHooks {
  private BridgeHooks() {}

  public static boolean areEnabled(LinkState bridge, boolean ipv6) {
    try {
      return BrNetfilterModule.isGlobal(ipv6) || bridge.hasNetfilter();
    } catch (NetlinkException _) {
      return true; // deleted meanwhile
    }
  }

  /** A rule that would begin to drop the traffic of these subnets, which map to their VNIs. */
  public static Optional<Drop> dropOnceEnabled(Map<IpPrefix, Integer> subnets) {
    Map<String, LinkState> links;
    try (LinuxKernel kernel = LinuxKernel.open()) {
      links = kernel.snapshot().links();
    }
    List<Packet> samples =
        subnets.entrySet().stream()
            .flatMap(entry ->
                Stream.ofNullable(links.get(DeviceNames.bridge(entry.getValue())))
                    .filter(bridge -> !areEnabled(bridge, entry.getKey().isIpv6()))
                    .flatMap(bridge -> samples(bridge.name(), entry.getKey())))
            .toList();
    if (samples.isEmpty()) {
      return Optional.empty();
    }
    HostFirewall firewall = HostFirewall.read();
    return samples.stream()
        .flatMap(packet -> firewall.drops(packet).stream())
        .filter(drop -> drop.certain() && !isOverridden(drop))
        .findFirst();
  }

  /** Whether the agent's own rule, at the head of iptables' FORWARD chain, overrides this drop. */
  public static boolean isOverridden(Drop drop) {
    return drop.rule().matches("ip6?tables\\S* -[AP] .*");
  }

  private static Stream<Packet> samples(String bridge, IpPrefix subnet) {
    Packet packet =
        Packet.opening(bridge, bridge, subnet.base().plus(1), subnet.base().plus(2), "tcp", 443);
    return Stream.of(packet, packet.reply());
  }
}
