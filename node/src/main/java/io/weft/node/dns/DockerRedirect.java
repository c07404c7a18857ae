package io.weft.node.dns;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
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
  static LinuxNftables install(InetSocketAddress udp, InetSocketAddress tcp) {
    return create("weft-dns-", 0, udp, tcp, true);
  }

  /** The same for a standby resolver, which takes precedence over any agent's. */
  static LinuxNftables installStandby(InetSocketAddress udp, InetSocketAddress tcp) {
    return create("weft-dns-standby-", -1, udp, tcp, true);
  }

  /** Keeps translating a resolver's responses after its main table is gone. */
  static LinuxNftables installDrain(InetSocketAddress udp, InetSocketAddress tcp) {
    return create("weft-dns-drain-", -1, udp, tcp, false);
  }

  private static LinuxNftables create(
      String prefix, int priority, InetSocketAddress udp, InetSocketAddress tcp, boolean queries) {
    // The port makes the name unique while a previous resolver is still closing.
    return LinuxNftables.writeOwned(
        Table.inet(prefix + udp.getPort()),
        table -> {
          table.chain(ZONE_CHAIN, TableChange.OUTPUT, BEFORE_CONNTRACK + priority);
          table.natChain(NAT_CHAIN, TableChange.OUTPUT, BEFORE_DOCKER_DNAT + priority);
          table.rule(ZONE_CHAIN).from(IpPrefix.host(BYPASS.getAddress())).accept();
          table.rule(NAT_CHAIN).from(IpPrefix.host(BYPASS.getAddress())).accept();
          if (queries) {
            redirectQueries(table, UDP, udp.getPort());
            redirectQueries(table, TCP, tcp.getPort());
          }
          trackResponses(table, UDP, udp);
          trackResponses(table, TCP, tcp);
        });
  }

  private static void redirectQueries(Ruleset table, int protocol, int port) {
    sentTo(table.rule(ZONE_CHAIN), protocol, Resolver.ADDRESS).setConntrackZone(port).accept();
    sentTo(table.rule(NAT_CHAIN), protocol, Resolver.ADDRESS).dnatToPort(port);
  }

  private static void trackResponses(Ruleset table, int protocol, InetSocketAddress from) {
    table
        .rule(ZONE_CHAIN)
        .from(IpPrefix.host(from.getAddress()))
        .protocol(protocol)
        .fromPort(from.getPort())
        .setConntrackZone(from.getPort())
        .accept();
  }

  private static RuleWriter sentTo(RuleWriter rule, int protocol, InetSocketAddress to) {
    return rule.to(to.getAddress()).protocol(protocol).toPorts(to.getPort(), to.getPort());
  }
}
