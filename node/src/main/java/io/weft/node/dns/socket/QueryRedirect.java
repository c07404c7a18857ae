package io.weft.node.dns.socket;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableEditor;
import io.weft.node.dns.upstream.Upstream;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Redirects queries to a resolver that leaves port 53 free for other programs. The kernel removes
 * the table with the last process that holds its socket, and Docker's own DNAT rule applies again.
 *
 * <p>A NAT binding outlives its rule, so a client that keeps its socket, as nginx does, would stay
 * pinned to the previous resolver. Redirected flows are therefore tracked in a separate conntrack
 * zone, numbered after the target port, whose entries stop matching as soon as the table is gone.
 * TCP is the opposite case: a connection must stay with the resolver that accepted it, so all
 * resolvers share one zone for it.
 */
public final class QueryRedirect {
  /** Queries from this source reach Docker's resolver. */
  public static final InetSocketAddress BYPASS = Objects.requireNonNull(Upstream.ENGINE.source());

  /** Queries from this source skip a standby resolver. */
  public static final InetSocketAddress STANDBY_BYPASS =
      Objects.requireNonNull(Upstream.AGENT.source());

  static final int TCP_ZONE = 53;
  private static final String NO_AGENT_CHAIN = "no-agent";
  private static final int AFTER_AGENT_DNAT = -105;
  private static final int CLOSED_PORT = 1;
  private static final String ZONE_CHAIN = "set-zone";
  private static final String NAT_CHAIN = "to-weft";
  static final int BEFORE_CONNTRACK = -300;
  static final int BEFORE_DOCKER_DNAT = -110;
  private static final int TCP = 6;
  private static final int UDP = 17;

  private QueryRedirect() {}

  /** Installs the table in the calling thread's namespace. A standby's precedes any agent's. */
  static LinuxNftables install(boolean standby, InetSocketAddress udp, InetSocketAddress tcp) {
    return create(table(standby, udp), standby ? -1 : 0, udp, tcp, true);
  }

  static void remove(LinuxNftables owner, Table table) {
    owner.commit(table, true, TableEditor::delete);
  }

  /** The table that {@link #install} creates. */
  static Table table(boolean standby, InetSocketAddress udp) {
    // The port makes the name unique while a previous resolver is still closing.
    return Table.inet((standby ? "weft-dns-standby-" : "weft-dns-") + udp.getPort());
  }

  /** Keeps translating a resolver's responses after its main table is gone. */
  static LinuxNftables installDrain(InetSocketAddress udp, InetSocketAddress tcp) {
    return create(Table.inet("weft-dns-drain-" + udp.getPort()), -1, udp, tcp, false);
  }

  /**
   * Redirects the queries for an exposed address; the table weft-access filters their sources. The
   * port is fixed, so the zone can be too. It hides the entry that the network's bridge made for
   * the flow.
   */
  static LinuxNftables installOnHost(String link, InetSocketAddress server) {
    InetSocketAddress queried =
        new InetSocketAddress(server.getAddress(), Resolver.ADDRESS.getPort());
    return LinuxNftables.writeOwned(
        Table.inet("weft-dns-" + link),
        table -> {
          for (int hook : List.of(TableChange.OUTPUT, TableChange.PREROUTING)) {
            String zone = ZONE_CHAIN + "-" + hook;
            String nat = NAT_CHAIN + "-" + hook;
            table.chain(zone, hook, BEFORE_CONNTRACK);
            table.natChain(nat, hook, KernelIds.CHAIN_DNS_DNAT);
            for (int protocol : List.of(UDP, TCP)) {
              if (hook == TableChange.OUTPUT) {
                sentFrom(table.rule(zone), protocol, server)
                    .setConntrackZone(KernelIds.ZONE_DNS)
                    .accept();
              } else {
                // With br_netfilter, a container's -p 53 would take the query on the bridge.
                table.rule(zone).inByName(DeviceNames.BRIDGE).protocol(protocol).accept();
                sentTo(table.rule(nat).inByName(DeviceNames.BRIDGE), protocol, queried)
                    .dnatToPort(queried.getPort());
              }
              sentTo(table.rule(zone), protocol, queried)
                  .setConntrackZone(KernelIds.ZONE_DNS)
                  .accept();
              sentTo(table.rule(nat), protocol, queried).dnatToPort(server.getPort());
            }
          }
        });
  }

  private static LinuxNftables create(
      Table name, int priority, InetSocketAddress udp, InetSocketAddress tcp, boolean queries) {
    return LinuxNftables.writeOwned(
        name,
        table -> {
          table.chain(ZONE_CHAIN, TableChange.OUTPUT, BEFORE_CONNTRACK + priority);
          table.natChain(NAT_CHAIN, TableChange.OUTPUT, BEFORE_DOCKER_DNAT + priority);
          for (var source : priority < 0 ? List.of(BYPASS, STANDBY_BYPASS) : List.of(BYPASS)) {
            table.rule(ZONE_CHAIN).from(IpPrefix.host(source.getAddress())).accept();
            table.rule(NAT_CHAIN).from(IpPrefix.host(source.getAddress())).accept();
          }
          if (queries) {
            redirectQueries(table, UDP, udp);
            redirectQueries(table, TCP, tcp);
            MovedResolver.follow(table, priority, Map.of(UDP, udp, TCP, tcp));
          }
          if (queries && priority < 0) {
            refuseWithoutAgent(table);
          }
          track(sentFrom(table.rule(ZONE_CHAIN), UDP, udp), UDP, udp.getPort());
        });
  }

  /** Makes a standby's query to an absent agent fail at once, and keeps it from Docker. */
  private static void refuseWithoutAgent(Ruleset table) {
    table.natChain(NO_AGENT_CHAIN, TableChange.OUTPUT, AFTER_AGENT_DNAT);
    for (int protocol : List.of(UDP, TCP)) {
      RuleWriter rule = table.rule(NO_AGENT_CHAIN).from(IpPrefix.host(STANDBY_BYPASS.getAddress()));
      sentTo(rule, protocol, Resolver.ADDRESS).nat().to(EngineGuard.LISTENER, CLOSED_PORT);
    }
  }

  private static void redirectQueries(Ruleset table, int protocol, InetSocketAddress to) {
    int port = to.getPort();
    track(sentTo(table.rule(ZONE_CHAIN), protocol, Resolver.ADDRESS), protocol, port);
    sentTo(table.rule(NAT_CHAIN), protocol, Resolver.ADDRESS).nat().to(to.getAddress(), port);
  }

  /** Ends a rule by putting the flow in the zone of the resolver that listens on the port. */
  static void track(RuleWriter rule, int protocol, int port) {
    (protocol == TCP ? rule.setOriginalConntrackZone(TCP_ZONE) : rule.setConntrackZone(port))
        .accept();
  }

  private static RuleWriter sentFrom(RuleWriter rule, int protocol, InetSocketAddress from) {
    return rule.from(IpPrefix.host(from.getAddress())).protocol(protocol).fromPort(from.getPort());
  }

  private static RuleWriter sentTo(RuleWriter rule, int protocol, InetSocketAddress to) {
    return rule.to(to.getAddress()).protocol(protocol).toPorts(to.getPort(), to.getPort());
  }
}
