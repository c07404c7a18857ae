package io.weft.node.dns;

import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.nftables.RuleWriter;
import io.weft.vxlan.nftables.TableChange;
import io.weft.vxlan.nftables.TableOwner;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Redirects a container's queries from Docker's embedded resolver to Weft's. The kernel removes the
 * table when the agent dies, and Docker's own DNAT rule applies again.
 *
 * <p>A NAT binding outlives its rule, so a client that keeps its socket, as nginx does, would stay
 * pinned to the previous resolver. Redirected flows are therefore tracked in a separate conntrack
 * zone, numbered after the target port, whose entries stop matching as soon as the table is gone.
 */
final class DockerRedirect {
  /** Queries from this source reach Docker's resolver. */
  static final InetSocketAddress BYPASS =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.12"), 0);

  private static final String ZONE_CHAIN = "set-zone";
  private static final String NAT_CHAIN = "to-weft";
  private static final int BEFORE_CONNTRACK = -300;
  private static final int BEFORE_DOCKER_DNAT = -110;
  private static final int TCP = 6;
  private static final int UDP = 17;

  private DockerRedirect() {}

  /** Installs the table in the calling thread's namespace. */
  static TableOwner install(InetSocketAddress from, InetSocketAddress udp, InetSocketAddress tcp) {
    // The port makes the name unique while a previous resolver is still closing.
    return TableOwner.create(
        "weft-dns-" + udp.getPort(),
        table -> {
          table.chain(ZONE_CHAIN, TableChange.OUTPUT, BEFORE_CONNTRACK);
          table.natChain(NAT_CHAIN, TableChange.OUTPUT, BEFORE_DOCKER_DNAT);
          table.rule(ZONE_CHAIN).from(IpPrefix.host(BYPASS.getAddress())).accept();
          table.rule(NAT_CHAIN).from(IpPrefix.host(BYPASS.getAddress())).accept();
          redirect(table, UDP, from, udp);
          redirect(table, TCP, from, tcp);
        });
  }

  private static void redirect(
      TableChange table, int protocol, InetSocketAddress from, InetSocketAddress to) {
    int zone = to.getPort();
    sentTo(table.rule(ZONE_CHAIN), protocol, from).setConntrackZone(zone).accept();
    table
        .rule(ZONE_CHAIN)
        .from(IpPrefix.host(to.getAddress()))
        .protocol(protocol)
        .fromPort(to.getPort())
        .setConntrackZone(zone)
        .accept();
    sentTo(table.rule(NAT_CHAIN), protocol, from).dnatToPort(to.getPort());
  }

  private static RuleWriter sentTo(RuleWriter rule, int protocol, InetSocketAddress to) {
    return rule.to(to.getAddress()).protocol(protocol).toPorts(to.getPort(), to.getPort());
  }
}
