package io.weft.vxlan.roaming;

import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.nftables.Nftables;
import io.weft.vxlan.nftables.Ruleset;
import io.weft.vxlan.nftables.Table;
import io.weft.vxlan.nftables.TableChange;
import io.weft.vxlan.nftables.TableCounters;
import io.weft.vxlan.nftables.TableReconciler;
import io.weft.vxlan.nftables.TableState;
import io.weft.vxlan.roaming.Detours.AtHome;
import io.weft.vxlan.roaming.Detours.Detour;
import io.weft.vxlan.xfrm.Mapping;
import io.weft.vxlan.xfrm.Xfrm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Changes the addresses of packets, so that associations and policies need know of none but a
 * peer's home (docs/internals/roaming.md). It is there only while some peer is watched. All is done
 * in the network namespace of the calling thread.
 *
 * <pre>
 * chain input  { saddr HOME udp dport P "under one of SPIS" counter;
 *                ipsec in reqid WEFT spi SPIS saddr set HOME }
 * chain output { daddr HOME udp sport P dport ITS daddr set AWAY dport set PORT }
 * </pre>
 */
final class DetourTable {
  static final String NAME = "weft-roaming";

  private static final String INPUT = "input";
  private static final String OUTPUT = "output";
  private static final int UDP = 17;

  /** The comment of a rule of the output: for people, and for the next run. */
  private static final Pattern FOLLOWED = Pattern.compile("(\\S+) is at (\\S+) port (\\d+)");

  /** Before connections are tracked (-200), so that a firewall sees the flow of the wire. */
  private static final int PRIORITY = -310;

  /**
   * What it has of one peer.
   *
   * @param spis of all the associations by which that sends
   */
  record Entry(Detour detour, List<Integer> spis) {
    InetAddress peer() {
      return detour.home().getAddress();
    }
  }

  private final TableReconciler table;
  private boolean repaired;
  private final int espUdpPort;
  private List<Entry> written = List.of();
  private Map<String, Long> counted = Map.of();
  private boolean there;

  DetourTable(Nftables nftables, int espUdpPort) {
    table = new TableReconciler(nftables, Table.inet(NAME));
    this.espUdpPort = espUdpPort;
  }

  /** Takes over what a former run has left, and says where that had followed whom to. */
  List<Mapping> adopt() {
    try {
      there = !TableCounters.read(NAME).isEmpty();
      return there
          ? TableState.read(NAME, Integer.MAX_VALUE).comments().stream()
              .flatMap(comment -> followed(comment).stream())
              .toList()
          : List.of();
    } catch (LibcException | NetlinkException noTables) {
      return List.of();
    }
  }

  private static Optional<Mapping> followed(String comment) {
    Matcher words = FOLLOWED.matcher(comment);
    try {
      return words.matches()
          ? Mapping.of(
              InetAddress.ofLiteral(words.group(1)),
              InetAddress.ofLiteral(words.group(2)),
              Integer.parseInt(words.group(3)))
          : Optional.empty();
    } catch (IllegalArgumentException notOurs) {
      return Optional.empty();
    }
  }

  /** Whether it was written or adopted, and not removed since. */
  boolean isThere() {
    return there;
  }

  /** What came from the peers' homes since the last time; nothing of those it has not counted. */
  Map<InetAddress, AtHome> listened() {
    Map<InetAddress, AtHome> listened = new HashMap<>();
    Map<String, Long> before = counted;
    counted = there ? TableCounters.read(NAME) : Map.of();
    repaired = !written.isEmpty() && keep(written);
    if (!repaired) {
      for (Entry entry : written) {
        String counter = counter(entry.peer());
        long more = counted.getOrDefault(counter, 0L) - before.getOrDefault(counter, 0L);
        if (more >= 0) { // else it has begun anew
          listened.put(entry.peer(), more == 0 ? AtHome.SILENT : AtHome.HEARD);
        }
      }
    }
    return listened;
  }

  /** Sees to it that it has just these, and says whether others had changed it. */
  boolean keep(List<Entry> entries) {
    boolean spoilt = repaired;
    repaired = false;
    if (entries.isEmpty()) {
      table.remove();
    } else {
      written = List.of();
      spoilt |= table.apply(entries, rules -> fill(rules, entries));
    }
    there = !entries.isEmpty();
    written = entries;
    return spoilt;
  }

  /** Where it sends a peer's packets; null for home. */
  @Nullable InetSocketAddress away(InetAddress peer) {
    for (Entry entry : written) {
      if (entry.peer().equals(peer)) {
        return entry.detour().away();
      }
    }
    return null;
  }

  private void fill(Ruleset change, List<Entry> entries) {
    change.chain(INPUT, TableChange.INPUT, PRIORITY);
    change.routingChain(OUTPUT, PRIORITY);
    for (Entry entry : entries) {
      InetAddress peer = entry.peer();
      change.counter(counter(peer));
      change
          .rule(INPUT)
          .from(List.of(peer))
          .protocol(UDP)
          .toPorts(espUdpPort, espUdpPort)
          .espInUdpUnder(entry.spis())
          .count(counter(peer))
          .accept();
      // Only once it is opened: the kernel goes on telling where authentic packets come from.
      change
          .rule(INPUT)
          .openedBy(Xfrm.REQUEST_ID)
          .openedUnder(entry.spis())
          .setSource(peer)
          .accept();
      InetSocketAddress away = entry.detour().away();
      if (away != null) {
        int port = entry.detour().home().getPort();
        change
            .rule(OUTPUT)
            .to(peer)
            .protocol(UDP)
            .fromPort(espUdpPort)
            .toPorts(port, port)
            .setUdpDestination(away)
            .accept(
                "%s is at %s port %s"
                    .formatted(
                        peer.getHostAddress(), away.getAddress().getHostAddress(), away.getPort()));
      }
    }
  }

  private static String counter(InetAddress peer) {
    return "home-" + HexFormat.of().formatHex(peer.getAddress());
  }
}
