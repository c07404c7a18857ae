package io.weft.vxlan.path;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableCounters;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.desired.TunnelPath.Hop;
import io.weft.vxlan.xfrm.Xfrm;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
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
 * chain input  { saddr PEER udp dport ESP "one of SPIS" counter;
 *                ipsec in reqid WEFT saddr set ipsec in spi map senders }
 * chain divert { udp dport ESP "SPI is 0 or relayed" dport set SIDE }
 * chain output { udp sport SIDE sport set ESP;  udp sport ESP jump hops }
 * chain hops   { udp dport VXLAN accept;  daddr PEER daddr set HOP dport set HOP_PORT }
 * </pre>
 */
final class PathTable {
  static final String NAME = "weft-paths";

  /**
   * The table's desired contents.
   *
   * @param hops the next hop of each peer that is on a detour
   * @param roamed the address of each peer that has roamed
   * @param watched the inbound SPIs of each peer whose packets from home are counted
   */
  record Contents(
      int sidePort,
      Map<InetAddress, Hop> hops,
      Map<InetAddress, InetSocketAddress> roamed,
      Map<InetAddress, Set<Integer>> watched,
      List<Integer> relayed) {}

  private static final String INPUT = "input";
  private static final String DIVERT = "divert";
  private static final String OUTPUT = "output";
  private static final String HOPS = "hops";
  private static final String DIVERTED = "diverted";
  private static final int UDP = 17;

  private static final Pattern COMMENT =
      Pattern.compile("(\\S+) (via|is at) (\\S+)(?: port (\\d+))?");

  private final Nftables nftables;
  private final TableReconciler reconciler;
  private final InetSocketAddress esp;
  private final int vxlanPort;
  private final boolean ipv6;

  /** The peer of each inbound SPI. New keys change its elements, and no rule. */
  private final NamedSet senders;

  private final SetContents elements = new SetContents();
  private Set<SetElement> listed = Set.of();
  private @Nullable Contents applied;

  PathTable(Nftables nftables, InetSocketAddress esp, int vxlanPort) {
    this.nftables = nftables;
    reconciler = new TableReconciler(nftables, Table.inet(NAME));

    this.esp = esp;
    this.vxlanPort = vxlanPort;
    ipv6 = esp.getAddress() instanceof Inet6Address;
    senders = NamedSet.of("senders", Field.INBOUND_SPI).mappedTo(Field.source(ipv6));
  }

  /** Reads the previous agent's paths from the rules' comments. */
  Map<InetAddress, TunnelPath> inherited() {
    Map<InetAddress, TunnelPath> paths = new HashMap<>();
    try {
      nftables.list(Table.inet(NAME)).stream()
          .flatMap(listing -> listing.comments().stream())
          .map(COMMENT::matcher)
          .filter(Matcher::matches)
          .forEach(parts -> paths.put(InetAddress.ofLiteral(parts.group(1)), parse(parts)));
    } catch (LibcException | NetlinkException | IllegalArgumentException _) {
      paths.clear(); // no nf_tables, or not Weft's rules
    }
    return paths;
  }

  private static TunnelPath parse(Matcher comment) {
    if (comment.group(4) == null) {
      return new TunnelPath.Link(comment.group(3));
    }
    var to =
        new InetSocketAddress(
            InetAddress.ofLiteral(comment.group(3)), Integer.parseInt(comment.group(4)));
    return comment.group(2).equals("via") ? new TunnelPath.Udp(to) : new TunnelPath.Home(to);
  }

  /**
   * Installs the contents, and returns whether someone else had changed the table.
   *
   * @param inbound the SPIs by peer, which are accepted from any source
   */
  boolean apply(Contents desired, Map<InetAddress, Set<Integer>> inbound) {
    applied = null;
    listSenders(inbound);
    boolean repaired =
        reconciler.apply(
            desired,
            rules -> {
              writeInput(rules, desired);
              writeOutput(rules, desired);
            },
            elements);
    applied = repaired ? null : desired; // a damaged table's counters prove no silence
    return repaired;
  }

  private void listSenders(Map<InetAddress, Set<Integer>> inbound) {
    Set<SetElement> next = new HashSet<>();
    inbound.forEach((peer, spis) -> {
      if ((peer instanceof Inet6Address) == ipv6) {
        spis.forEach(spi ->
            next.add(
                SetElement.of(senders.name(), RuleWriter.networkOrder(spi))
                    .mappedTo(peer.getAddress())));
      }
    });
    next.forEach(elements::add);
    listed.forEach(elements::remove);
    listed = next;
  }

  void remove() {
    applied = null;
    reconciler.remove();
  }

  /** How many packets each watched peer has sent from its advertised address. */
  Map<InetAddress, Long> homePackets() {
    Map<InetAddress, Long> packets = new HashMap<>();
    if (applied != null && !applied.watched().isEmpty()) {
      Map<String, Long> counters = TableCounters.read(NAME);
      applied
          .watched()
          .keySet()
          .forEach(peer -> packets.compute(peer, (_, _) -> counters.get(counter(peer))));
    }
    return packets;
  }

  private static String counter(InetAddress peer) {
    return "home-" + HexFormat.of().formatHex(peer.getAddress());
  }

  private void writeInput(Ruleset rules, Contents desired) {
    rules.chain(INPUT, TableChange.INPUT, KernelIds.CHAIN_PATH_REWRITE);
    desired
        .watched()
        .forEach((peer, spis) -> {
          rules.counter(counter(peer));
          toEspPort(rules.rule(INPUT).from(List.of(peer)), List.copyOf(spis))
              .count(counter(peer))
              .accept();
        });
    // After decryption, so that the kernel keeps reporting the real source.
    rules.rule(INPUT).openedBy(Xfrm.REQUEST_ID).setSource(ipv6, senders).accept();
    rules.counter(DIVERTED);
    rules.chain(DIVERT, TableChange.INPUT, KernelIds.CHAIN_PATH_DIVERT);
    List<Integer> spis = Stream.concat(Stream.of(0), desired.relayed().stream()).toList();
    if (!desired.relayed().isEmpty()) {
      // The next hop would not see a congestion mark, so it becomes a loss.
      toEspPort(rules.rule(DIVERT).to(esp.getAddress()).congested(ipv6), desired.relayed()).drop();
    }
    toEspPort(rules.rule(DIVERT).to(esp.getAddress()), spis)
        .count(DIVERTED)
        .setUdpPort(desired.sidePort())
        .accept();
  }

  private RuleWriter toEspPort(RuleWriter rule, List<Integer> spis) {
    return rule.protocol(UDP).is(Field.DESTINATION_PORT, esp.getPort()).espInUdpUnder(spis);
  }

  private void writeOutput(Ruleset rules, Contents desired) {
    rules.routingChain(OUTPUT, KernelIds.CHAIN_PATH_REWRITE);
    rules.chain(HOPS);
    rules
        .rule(OUTPUT)
        .protocol(UDP)
        .fromPort(desired.sidePort())
        .setUdpSourcePort(esp.getPort())
        .accept();
    rules.rule(OUTPUT).protocol(UDP).fromPort(esp.getPort()).jump(HOPS);
    // A plaintext frame may have that source port too, and must not escape its policy (INV-SEC-1).
    rules.rule(HOPS).protocol(UDP).is(Field.DESTINATION_PORT, vxlanPort).accept();
    InetSocketAddress side = new InetSocketAddress(esp.getAddress(), desired.sidePort());
    for (var hop : desired.hops().entrySet()) {
      switch (hop.getValue()) {
        case TunnelPath.Udp(var to) -> redirect(rules, hop.getKey(), to, " via " + text(to));
        case TunnelPath.Link(var node) -> redirect(rules, hop.getKey(), side, " via " + node);
      }
    }
    desired.roamed().forEach((peer, to) -> redirect(rules, peer, to, " is at " + text(to)));
  }

  private static void redirect(Ruleset rules, InetAddress peer, InetSocketAddress to, String note) {
    RuleWriter rule = rules.rule(HOPS).to(peer).protocol(UDP);
    if (SocketAddresses.family(to.getAddress()) == SocketAddresses.family(peer)) {
      rule.setUdpDestination(to).accept(peer.getHostAddress() + note);
    } else {
      rule.drop();
    }
  }

  private static String text(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + " port " + address.getPort();
  }
}
