package io.weft.vxlan.path;

import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.desired.TunnelPath.Hop;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.SocketAddresses;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.nftables.Field;
import io.weft.vxlan.nftables.Nftables;
import io.weft.vxlan.nftables.RuleWriter;
import io.weft.vxlan.nftables.Ruleset;
import io.weft.vxlan.nftables.Table;
import io.weft.vxlan.nftables.TableChange;
import io.weft.vxlan.nftables.TableReconciler;
import io.weft.vxlan.nftables.TableState;
import io.weft.vxlan.xfrm.Xfrm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites addresses and ports, so that SAs and policies know only a tunnel's own address. Works in
 * the calling thread's network namespace.
 *
 * <pre>
 * chain input  { ipsec in reqid WEFT spi SPIS saddr set PEER }
 * chain divert { udp dport ESP "SPI is 0 or relayed" dport set SIDE }
 * chain output { udp sport SIDE sport set ESP;  udp sport ESP jump hops }
 * chain hops   { udp dport VXLAN accept;  daddr PEER daddr set HOP dport set HOP_PORT }
 * </pre>
 */
final class PathTable {
  static final String NAME = "weft-paths";

  /**
   * What the table should do.
   *
   * @param hops the next hop of each peer that is away from home
   * @param inbound the SPIs that are accepted from any source, by peer
   */
  record Contents(
      int sidePort,
      Map<InetAddress, Hop> hops,
      Map<InetAddress, Set<Integer>> inbound,
      List<Integer> relayed) {}

  private static final String INPUT = "input";
  private static final String DIVERT = "divert";
  private static final String OUTPUT = "output";
  private static final String HOPS = "hops";
  private static final String DIVERTED = "diverted";
  private static final int UDP = 17;

  /** After the roaming table, and before conntrack, so that a firewall sees the wire's flow. */
  private static final int REWRITE_PRIORITY = -305;

  /** After host firewalls and the guard table. */
  private static final int DIVERT_PRIORITY = 510;

  private static final Pattern COMMENT = Pattern.compile("(\\S+) via (\\S+)(?: port (\\d+))?");

  private final TableReconciler table;
  private final InetSocketAddress esp;
  private final int vxlanPort;

  PathTable(Nftables nftables, InetSocketAddress esp, int vxlanPort) {
    table = new TableReconciler(nftables, Table.inet(NAME));
    this.esp = esp;
    this.vxlanPort = vxlanPort;
  }

  /** Reads the previous agent's hops from the rules' comments. */
  static Map<InetAddress, Hop> readHops() {
    Map<InetAddress, Hop> hops = new HashMap<>();
    try {
      for (String comment : TableState.read(NAME, Integer.MAX_VALUE).comments()) {
        Matcher parts = COMMENT.matcher(comment);
        if (parts.matches()) {
          hops.put(InetAddress.ofLiteral(parts.group(1)), parseHop(parts.group(2), parts.group(3)));
        }
      }
    } catch (LibcException | NetlinkException | IllegalArgumentException _) {
      hops.clear(); // no nf_tables, or not Weft's rules
    }
    return hops;
  }

  private static Hop parseHop(String name, @Nullable String port) {
    return port == null
        ? new TunnelPath.Link(name)
        : new TunnelPath.Udp(
            new InetSocketAddress(InetAddress.ofLiteral(name), Integer.parseInt(port)));
  }

  private static String comment(InetAddress peer, Hop hop) {
    String next =
        switch (hop) {
          case TunnelPath.Udp(InetSocketAddress to) ->
              to.getAddress().getHostAddress() + " port " + to.getPort();
          case TunnelPath.Link(String node) -> node;
        };
    return peer.getHostAddress() + " via " + next;
  }

  /** Installs the contents, and returns whether someone else had changed the table. */
  boolean apply(Contents desired) {
    return table.apply(
        desired,
        rules -> {
          writeInput(rules, desired);
          writeOutput(rules, desired);
        });
  }

  void remove() {
    table.remove();
  }

  private void writeInput(Ruleset change, Contents desired) {
    change.chain(INPUT, TableChange.INPUT, REWRITE_PRIORITY);
    desired
        .inbound()
        .forEach(
            (peer, spis) ->
                change
                    .rule(INPUT)
                    .openedBy(Xfrm.REQUEST_ID)
                    .openedUnder(List.copyOf(spis))
                    .setSource(peer)
                    .accept());
    change.counter(DIVERTED);
    change.chain(DIVERT, TableChange.INPUT, DIVERT_PRIORITY);
    change
        .rule(DIVERT)
        .protocol(UDP)
        .is(Field.DESTINATION_PORT, esp.getPort())
        .to(esp.getAddress())
        .espInUdpUnder(Stream.concat(Stream.of(0), desired.relayed().stream()).toList())
        .count(DIVERTED)
        .setUdpPort(desired.sidePort())
        .accept();
  }

  private void writeOutput(Ruleset change, Contents desired) {
    change.routingChain(OUTPUT, REWRITE_PRIORITY);
    change.chain(HOPS);
    change
        .rule(OUTPUT)
        .protocol(UDP)
        .fromPort(desired.sidePort())
        .setUdpSourcePort(esp.getPort())
        .accept();
    change.rule(OUTPUT).protocol(UDP).fromPort(esp.getPort()).jump(HOPS);
    // A plaintext frame may have that source port too, and must not escape its policy (INV-SEC-1).
    change.rule(HOPS).protocol(UDP).is(Field.DESTINATION_PORT, vxlanPort).accept();
    InetSocketAddress side = new InetSocketAddress(esp.getAddress(), desired.sidePort());
    desired
        .hops()
        .forEach(
            (peer, hop) -> {
              InetSocketAddress next = hop instanceof TunnelPath.Udp udp ? udp.address() : side;
              RuleWriter rule = change.rule(HOPS).to(peer).protocol(UDP);
              if (SocketAddresses.family(next.getAddress()) == SocketAddresses.family(peer)) {
                rule.setUdpDestination(next).accept(comment(peer, hop));
              } else {
                rule.drop();
              }
            });
  }
}
