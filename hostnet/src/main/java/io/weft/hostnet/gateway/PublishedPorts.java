package io.weft.hostnet.gateway;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Sysctl;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Forwards ports of the host to one endpoint. Each endpoint has its own table, which goes with it.
 */
public final class PublishedPorts {
  /**
   * One port; an unspecified {@code hostAddress} stands for all of its family, and null for all.
   */
  public record Mapping(
      @Nullable InetAddress hostAddress, PortRange.Protocol protocol, int hostPort, int port) {}

  private static final String PORTS = "ports";
  private static final String FORWARDED = "forwarded";

  private PublishedPorts() {}

  /** The host must have a gateway on the endpoint's network. */
  public static void publish(
      String endpointId, int vni, List<IpPrefix> addresses, List<Mapping> mappings) {
    try (Kernel host = LinuxKernel.open()) {
      host.ensure(new Sysctl(false, DeviceNames.bridge(vni), "route_localnet"), 1);
    }
    LinuxNftables.write(
        Table.inet(table(endpointId)),
        table -> {
          table.counter(FORWARDED);
          table.chain(PORTS);
          table.natChain("prerouting", TableChange.PREROUTING, KernelIds.CHAIN_PORT_DNAT);
          table.natChain("output", TableChange.OUTPUT, KernelIds.CHAIN_PORT_DNAT);
          table.natChain("postrouting", TableChange.POSTROUTING, KernelIds.CHAIN_PORT_SNAT);
          // A neighbour could otherwise reach a port that is published on localhost.
          table.rule("prerouting").to(GatewayRules.LOOPBACK_RANGE).accept();
          table.rule("prerouting").toHost().jump(PORTS);
          table.rule("output").toHost().jump(PORTS);
          table.rule(PORTS).to(InetAddress.ofLiteral("::1")).accept(); // cannot be routed
          for (IpPrefix own : addresses) {
            mappings.forEach(mapping -> forward(table, own, mapping));
            // A reply within the network would bypass the NAT.
            table
                .rule("postrouting")
                .from(IpPrefix.around(own.ip(), own.length()))
                .to(own.address())
                .has(Field.MARK, KernelIds.MARK_PUBLISHED, KernelIds.MARK_PUBLISHED)
                .masquerade();
          }
        });
  }

  private static void forward(Ruleset table, IpPrefix own, Mapping mapping) {
    InetAddress host = mapping.hostAddress();
    if (host != null && IpAddress.of(host).isIpv6() != own.isIpv6()) {
      return;
    }
    RuleWriter rule = table.rule(PORTS);
    (host == null || host.isAnyLocalAddress() ? rule.family(own.isIpv6()) : rule.to(host))
        .protocol(mapping.protocol().number())
        .toPorts(mapping.hostPort(), mapping.hostPort())
        .count(FORWARDED)
        .setMark(KernelIds.MARK_PUBLISHED, KernelIds.MARK_PUBLISHED)
        .nat()
        .to(own.address(), mapping.port());
  }

  public static void remove(String endpointId) {
    LinuxNftables.remove(Table.inet(table(endpointId)));
  }

  private static String table(String endpointId) {
    return "weft-ports-" + DeviceNames.port(endpointId);
  }
}
